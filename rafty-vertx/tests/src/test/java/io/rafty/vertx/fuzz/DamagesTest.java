package io.rafty.vertx.fuzz;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DamagesTest {

  @ParameterizedTest
  @ValueSource(ints = {Integer.MIN_VALUE, -40, 0, 100, Integer.MAX_VALUE})
  void aTruncatedBackupWithAnyHeaderLengthCanBeDamagedAgain(int headerLength) {
    byte[] backup = ByteBuffer.allocate(200).putInt(12, headerLength).array();
    Damages damages = new Damages(new SplittableRandom(0));
    for (int length = 0; length <= backup.length; length++) {
      byte[] truncated = Arrays.copyOf(backup, length);
      assertDoesNotThrow(() -> damages.damagedBackup(truncated), length + " bytes");
    }
  }
}
