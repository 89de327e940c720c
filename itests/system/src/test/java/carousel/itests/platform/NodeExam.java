package carousel.itests.platform;

import org.junit.runner.Description;
import org.junit.runner.manipulation.Filter;
import org.junit.runner.manipulation.NoTestsRemainException;
import org.junit.runner.notification.Failure;
import org.junit.runner.notification.RunNotifier;
import org.junit.runners.BlockJUnit4ClassRunner;
import org.junit.runners.model.InitializationError;
import org.ops4j.pax.exam.junit.PaxExam;

/**
 * Runs a class with {@link PaxExam}, and closes its cluster afterwards. That runner calls the {@code @Configuration}
 * method whenever JUnit searches for tests. Each search would reserve a cluster, and a failed one would hide the tests'
 * categories, so that they would be left out without a message.
 */
public final class NodeExam extends BlockJUnit4ClassRunner {
    public NodeExam(Class<?> tests) throws InitializationError {
        super(tests);
    }

    @Override
    public void run(RunNotifier notifier) {
        try {
            PaxExam exam = new PaxExam(getTestClass().getJavaClass());
            exam.filter(new SelectedTests());
            exam.run(notifier);
        } catch (InitializationError | NoTestsRemainException | RuntimeException e) {
            notifier.fireTestFailure(new Failure(getDescription(), e));
        } finally {
            ExamOptions.closeCluster();
        }
    }

    private final class SelectedTests extends Filter {
        @Override
        public boolean shouldRun(Description test) {
            return getDescription().getChildren().contains(test);
        }

        @Override
        public String describe() {
            return getDescription().getChildren().toString();
        }
    }
}
