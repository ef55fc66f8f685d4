using Akka.Actor;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Parts;
using Vivim.Actors.Workers;
using Vivim.Chain.Queries;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Errors;

namespace Vivim.Chain.Trust.Slashing;

/// <summary>Hands evidence to the Slashing worker, wherever in the cluster that runs. Thread-safe.</summary>
internal sealed class EvidenceJournal(Offered<NodeWorkers> workers, TimeProvider clock, ILogger log)
{
    private const int MaxAttempts = 30;

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(2);

    /// <summary>Returns once the evidence is durable. Adding it again changes nothing.</summary>
    /// <exception cref="CallRefusedException">NOT_ANSWERED or NOT_READY.</exception>
    public async Task Add(Evidence evidence, CancellationToken cancellation)
    {
        var task = new SubmitTask(
            new WorkerId(SlashingWorker.TypeName, 0).ToString(),
            $"evidence-{evidence.Id}",
            SlashingWorker.Job.Name,
            Convert.ToHexStringLower(EvidenceCore.Encode(evidence)),
            DueAtMs: 0);
        var answer = await workers.Value.Region.Ask<TaskAnswer>(task, AnswerTimeout, cancellation);
        if (answer.Task is null) throw ErrorReason.NotAnswered.Because(answer.Message);
    }

    /// <summary>
    /// Adds what a validator has found, and waits out a worker that is starting or moving. It never throws.
    /// </summary>
    public async Task AddInBackground(Evidence evidence, CancellationToken stopping)
    {
        for (var attempt = 1; !stopping.IsCancellationRequested; attempt++)
        {
            try
            {
                await Add(evidence, stopping);
                return;
            }
            catch (Exception e) when (ValidatorSender.IsTransient(e) && attempt < MaxAttempts)
            {
                await Task.Delay(RetryPause, clock, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (Exception e)
            {
                if (!stopping.IsCancellationRequested)
                {
                    log.LogWarning(e, "only the validators keep the evidence {Evidence}", evidence.Id);
                }

                return;
            }
        }
    }
}
