using System.Data.Common;
using Akka.Actor;
using Akka.Event;
using Vivim.Protocol.Errors;

namespace Vivim.Actors.Supervision;

/// <summary>Repeats a job under supervision. It logs an outage once, and fails on any other exception.</summary>
public sealed class PeriodicDuty : ReceiveActor, IWithTimers
{
    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly TimeSpan interval;
    private bool isFailing;

    public PeriodicDuty(Func<CancellationToken, Task> job, TimeSpan interval, CancellationToken stopping)
    {
        this.interval = interval;
        Receive<Tick>(_ =>
        {
            Task.Run(() => job(stopping), stopping).PipeTo(
                Self, success: () => new Ended(null), failure: e => new Ended(e));
        });
        Receive<Ended>(ended =>
        {
            if (!stopping.IsCancellationRequested) Continue(ended.Failure);
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Sleep();

    private void Continue(Exception? failure)
    {
        if (failure is not (null or DbException or CallRefusedException))
        {
            throw new InvalidOperationException(failure.Message, failure);
        }

        if (failure is not null && !isFailing)
        {
            log.Warning("{0} cannot work, and keeps trying: {1}", Self.Path.Name, failure.Message);
        }

        isFailing = failure is not null;
        Sleep();
    }

    private void Sleep() => Timers.StartSingleTimer(nameof(Tick), new Tick(), interval);

    private sealed record Tick : INoSerializationVerificationNeeded;

    private sealed record Ended(Exception? Failure) : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
