using Akka.Actor;
using Vivim.Actors.Loops;
using Vivim.Actors.Tasks;
using Vivim.Extensions;

namespace Vivim.Actors.Workers;

/// <content>
/// Obeys the orders of proposals, and takes the changes of agents. An order and a pause take effect between two
/// incarnations, and an agent's setting at once.
/// </content>
public sealed partial class WorkerActor
{
    /// <summary>More due tasks than this are a backlog.</summary>
    private const int MaxWaitingTasks = 20;

    private sealed record PauseOver : INoSerializationVerificationNeeded;

    private TuningCore Tuning => new(configured, worker.Management, core.Book.Order, core.Book.Tuning);

    /// <summary>Its value is the time at which it ends.</summary>
    private TunedSetting? Pause =>
        core.Book.Tuning.Settings.FirstOrDefault(tuned => tuned.Name == TuneWorker.Pause && (long)tuned.Value > Now);

    private void OnOrder(WorkerOrdered order)
    {
        var replyTo = Sender;
        var current = core.Book.Order;
        if (order.IsRemoved == current.IsRemoved && order.Settings.SequenceEqual(current.Settings))
        {
            replyTo.Tell(Report());
            return;
        }

        Record([order], () =>
        {
            if (state != WorkerState.Stopped) Restart(order.By);
            else if (Signal(WorkerSignal.Start, $"added by {order.By}")) Launch();
            replyTo.Tell(Report());
        });
    }

    private void OnTune(TuneWorker change)
    {
        var replyTo = Sender;
        if (Tuning.FindRefusal(change) is { } refusal)
        {
            replyTo.Tell(new TuneAnswer(refusal));
            return;
        }

        var tuned = Tuning.Apply(change, Now);
        Record(tuned.Settings.SequenceEqual(core.Book.Tuning.Settings) ? [] : [tuned], () =>
        {
            ApplyLimits();
            if (change.Name == TuneWorker.Pause && Pause is not null && state != WorkerState.Stopped) Restart(change.By);
            else ResumeIfDue();
            Step();
            Publish();
            replyTo.Tell(new TuneAnswer(""));
        });
    }

    /// <summary>Every start passes here, so a removed or paused worker stays stopped after a failure or a move too.</summary>
    private void ApplyOrder()
    {
        ApplyLimits();
        var order = core.Book.Order;
        var pause = Pause;
        if (!order.IsRemoved && pause is null) return;

        loops.Remove();
        Signal(WorkerSignal.Stop, "");
        var cause = pause is null || order.IsRemoved
            ? $"removed by {order.By}"
            : $"paused by {pause.By} until {DateTimeOffset.FromUnixTimeMilliseconds((long)pause.Value):u}";
        Signal(WorkerSignal.Drained, $"{cause}; to run it again: vivim workers restart {Id} --reset");
        ResumeIfDue();
    }

    private void ApplyLimits()
    {
        config = Tuning.Config;
        core.SetLimits(GetTaskLimits());
        loops.SetLimits(new LoopLimits(config.Timeout, config.Priority, config.MaxCpuPercent));
    }

    private void ResumeIfDue()
    {
        if (state != WorkerState.Stopped || core.Book.Order.IsRemoved || isLeaving) return;
        if (Pause is { } pause)
        {
            Timers.StartSingleTimer(nameof(PauseOver), new PauseOver(), TimeSpan.FromMilliseconds((long)pause.Value - Now + 1));
        }
        else if (Signal(WorkerSignal.Start, "its pause is over"))
        {
            Launch();
        }
    }

    private TaskLimits GetTaskLimits() =>
        new(settings.MaxOpenTasks, config.MaxMemoryBytes, config.Timeout, config.RetryPolicy);

    private Protocol.V1.WorkerControls DescribeControls()
    {
        var now = Now;
        var waiting = core.Book.Open.Count(task => task.Phase == TaskPhase.Intended && task.DueAtMs <= now);
        var signs = health.Signs.Append(new Sign(Sign.WaitingTasks, waiting, MaxWaitingTasks));
        var type = settings.Registry.TypeOf(Id)!;
        return new Protocol.V1.WorkerControls
        {
            Signs =
            {
                signs.Select(sign => new Protocol.V1.WorkerSign { Name = sign.Name, Value = sign.Value, Limit = sign.Limit }),
            },
            Jobs =
            {
                worker.Jobs.Select(job => new Protocol.V1.WorkerJob
                {
                    Name = job.Name,
                    Permission = (Protocol.V1.AgentPermission)job.Permission,
                    Lowers = job.Lowers,
                }),
            },
            Tunables = { Tuning.DescribeTunables() },
            Pause = (Protocol.V1.AgentPermission)worker.Management.Pause,
            HeldBack = loops.Usage.IsHeldBack,
            Scalable = type.Scale is not null,
            Movable = type.IsMovable,
        };
    }
}
