using Vivim.Chain.Queries;
using Vivim.Extensions;

namespace Vivim.Chain.Trust.Slashing;

/// <summary>
/// Keeps each piece of evidence as a durable task, and offers it to the validators until a block has it. They hold it
/// only in memory. The rules punish it once, however often it is offered.
/// </summary>
internal sealed class SlashingWorker(IChain chain, IEvidenceRelay relay) : ServiceWorker
{
    public const string TypeName = "slashing";

    /// <summary>Its argument is the evidence's encoding, in hexadecimal.</summary>
    public static readonly Job Job = new("commit-evidence", IsIdempotent: true);

    /// <summary>
    /// An attempt then lets other evidence have its turn. A chain that stands still uses up no attempts.
    /// </summary>
    private const ulong SlotsPerAttempt = 20;

    private static readonly TimeSpan OfferInterval = TimeSpan.FromSeconds(2);

    public override IReadOnlyList<Job> Jobs { get; } = [Job];

    public override async Task<string> Execute(TaskAttempt attempt, CancellationToken cancellationToken)
    {
        var evidence = EvidenceCore.Decode(Convert.FromHexString(attempt.Argument));
        var endSlot = chain.State.NextSlot + SlotsPerAttempt;
        while (true)
        {
            var end = await chain.State.Read(
                TypeName, (state, tip) => EvidenceCore.FindEnd(evidence, state, tip), cancellationToken);
            if (end.Value is { } outcome) return outcome;
            if (chain.State.NextSlot >= endSlot) throw new NothingDoneException($"no block up to {end.Height} has the evidence");
            relay.Offer(evidence);
            await chain.State.WaitAbove(end.Height, OfferInterval, cancellationToken);
        }
    }

    public override async Task<HealthResult> CheckHealth(CancellationToken cancellationToken)
    {
        var age = await chain.State.Read(TypeName, (_, tip) => tip.System.EvidenceAge, cancellationToken);
        return new HealthResult(HealthStatus.Healthy, $"a double signature can be punished for {age.Value:N0} heights");
    }
}
