using Akka.Configuration;
using Akka.Dispatch;
using Vivim.Actors.Dispatch;

namespace Vivim.Tests.Actors.Dispatch;

/// <summary>The executor of the ledger, the validators and the verifiers.</summary>
public sealed class OwnThreadsTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    [Fact]
    public void Blocked_work_leaves_the_other_thread_free_and_a_shutdown_finishes_the_queue()
    {
        var executor = new OwnThreads(ConfigurationFactory.ParseString("threads = 2"), null!).Produce("test");
        using var both = new CountdownEvent(2);
        using var release = new ManualResetEventSlim();
        using var queued = new CountdownEvent(100);
        var threads = new Thread[2];
        foreach (var slot in (int[])[0, 1])
        {
            executor.Execute(new ActionRunnable(() =>
            {
                threads[slot] = Thread.CurrentThread;
                both.Signal();
                release.Wait(Patience);
            }));
        }

        Assert.True(both.Wait(Patience));
        for (var i = 0; i < queued.InitialCount; i++) executor.Execute(new ActionRunnable(() => queued.Signal()));

        executor.Shutdown();
        release.Set();

        Assert.All(threads, thread => Assert.True(thread.Join(Patience)));
        Assert.True(queued.IsSet);
        Assert.Throws<RejectedExecutionException>(() => executor.Execute(new ActionRunnable(() => { })));
    }
}
