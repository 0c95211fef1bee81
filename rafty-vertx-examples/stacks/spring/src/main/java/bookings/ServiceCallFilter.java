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

  private final RaftServer server;

  ServiceCallFilter(RaftServer server) {
    this.server = server;
  }

  @Override
  protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws ServletException, IOException {
    // tag::call[]
    String caller = request.getRemoteUser() == null ? "anonymous" : "user " + request.getRemoteUser();
    request.setAttribute("call", ServiceCall.create(caller, request::getHeader));
    if (request.getHeader(IdempotencyKey.HEADER) != null) {
      response.setHeader(IdempotencyKey.APPLIED_HEADER, Long.toString(server.node().state().lastApplied()));
    }
    // end::call[]
    chain.doFilter(request, response);
  }
}
