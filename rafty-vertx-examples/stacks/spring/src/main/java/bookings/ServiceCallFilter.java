package bookings;

import io.rafty.vertx.http.IdempotencyKey;
import io.rafty.vertx.service.ServiceCall;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.stereotype.Component;
import org.springframework.web.filter.OncePerRequestFilter;

/** Gives each request its {@link ServiceCall} as the attribute {@code call}. It runs after Spring Security. */
@Component
class ServiceCallFilter extends OncePerRequestFilter {

  @Override
  protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws ServletException, IOException {
    // tag::call[]
    String caller = request.getRemoteUser() == null ? "anonymous" : "user " + request.getRemoteUser();
    request.setAttribute("call", ServiceCall.create(caller, request.getHeader(IdempotencyKey.HEADER)));
    // end::call[]
    chain.doFilter(request, response);
  }
}
