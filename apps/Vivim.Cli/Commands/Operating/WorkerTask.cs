using System.Security.Cryptography;
using Vivim.Cli.Output;
using Vivim.Client;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Operating;

/// <summary>Has a worker run one job now, and waits for the outcome.</summary>
internal static class WorkerTask
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(200);

    /// <summary>After a node was killed, its workers count as failed until their first retry. That takes up to 10 s by default.</summary>
    private static readonly TimeSpan RestartPatience = TimeSpan.FromSeconds(12);

    /// <param name="failure">The reason that the command fails with.</param>
    /// <param name="print">Prints the outcome for people. By default, it takes one line.</param>
    /// <exception cref="CommandFailedException">An attempt has failed, or the worker cannot start.</exception>
    public static async Task RunAsync(
        WorkerOperator operation, Terminal terminal, string worker, string job, string failure, CancellationToken cancellationToken,
        Action<Page, string>? print = null, string argument = "")
    {
        var id = $"{job}-{RandomNumberGenerator.GetHexString(16, lowercase: true)}";
        var task = (await operation.SubmitTaskAsync(worker, id, job, argument, cancellationToken: cancellationToken)).Task;
        for (var waited = TimeSpan.Zero; task.Phase is V1.TaskPhase.Intended or V1.TaskPhase.Started; waited += Poll)
        {
            await Task.Delay(Poll, cancellationToken);
            task = (await operation.SubmitTaskAsync(worker, id, job, argument, cancellationToken: cancellationToken)).Task;
            if (task.Phase != V1.TaskPhase.Intended) continue;
            // The node retries by itself, but the user learns of the failure at once.
            if (task.Outcome.Length > 0)
                throw new CommandFailedException(failure, $"{worker}: {task.Outcome}; it tries again: vivim workers tasks {worker}");
            if (waited < RestartPatience) continue;
            // A worker that cannot start begins no task, so no task would say why.
            if ((await operation.ShowAsync(worker, cancellationToken)).Worker is { State: V1.WorkerState.Failed } failed)
                throw new CommandFailedException(failure, $"{worker} has failed, and the task waits for it: {failed.Note}");
        }

        if (task.Phase != V1.TaskPhase.Done) throw new CommandFailedException(failure, $"{worker}: {task.Outcome}");
        print ??= static (page, outcome) => page.Line($"{outcome}");
        terminal.Show(
            new { worker, task = id, outcome = task.Outcome, seconds = (task.EndedAtMs - task.IntendedAtMs) / 1_000.0 },
            page => print(page, task.Outcome));
    }
}
