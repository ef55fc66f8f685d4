using Akka.Actor;
using Vivim.Actors.Loops;
using Vivim.Actors.Tasks;

namespace Vivim.Actors.Workers;

/// <content>Obeys the orders of proposals. An order takes effect between two incarnations.</content>
public sealed partial class WorkerActor
{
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

    /// <summary>Every start passes here, so a removed worker stays stopped after a failure or a move too.</summary>
    private void ApplyOrder()
    {
        var order = core.Book.Order;
        config = order.Settings.Aggregate(settings.Registry.ConfigOf(Id)!, (before, setting) => before.With(setting));
        core.SetLimits(GetTaskLimits());
        loops.SetLimits(new LoopLimits(config.Timeout, config.Priority, config.MaxCpuPercent));
        if (!order.IsRemoved) return;

        loops.Remove();
        Signal(WorkerSignal.Stop, "");
        Signal(WorkerSignal.Drained, $"removed by {order.By}; to run it again: vivim workers restart {Id} --reset");
    }

    private TaskLimits GetTaskLimits() =>
        new(settings.MaxOpenTasks, config.MaxMemoryBytes, config.Timeout, config.RetryPolicy);
}
