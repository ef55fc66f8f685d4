using Vivim.Actors.Peers;
using Vivim.Chain.Queries;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;

namespace Vivim.Agents.Sightings;

/// <summary>
/// One node's end of the operators' exchange of sightings. It forwards and counts reports whether or not an agent runs.
/// Thread-safe.
/// </summary>
internal sealed class SightingTopic(IGossip gossip, IChain chain, IValidatorKeys keys, TimeProvider clock)
{
    private const string Caller = "sightings";

    /// <summary>Several renewals fit a report's lifetime, since gossip may lose one.</summary>
    private const long RenewAfterMs = TallyCore.LifetimeMs / 4;

    private readonly Lock gate = new();
    private readonly TallyCore core = new();
    private readonly string name = $"/vivim/{chain.Genesis.ChainId}/sightings/1";
    private IReadOnlyList<Sighting> told = [];
    private long toldMs;

    private long NowMs => clock.GetUtcNow().ToUnixTimeMilliseconds();

    public void Subscribe() => gossip.Subscribe(new GossipTopic(name) { NeedsHello = true }, Validate);

    /// <summary>Publishes this operator's sightings if they are due, and returns the tallies of everybody's.</summary>
    public async Task<List<Tally>> Exchange(IReadOnlyList<Sighting> own, CancellationToken cancellation)
    {
        var validators = await ReadValidators(cancellation);
        lock (gate)
        {
            var nowMs = NowMs;
            var isDue = !own.SequenceEqual(told) || (own.Count > 0 && nowMs - toldMs >= RenewAfterMs);
            if (isDue && nowMs - toldMs >= TallyCore.MinGapMs) Publish(own, validators, nowMs);
            return core.Count(validators, keys.All, nowMs);
        }
    }

    private void Publish(IReadOnlyList<Sighting> own, ValidatorSet validators, long nowMs)
    {
        told = own;
        toldMs = nowMs;
        foreach (var validator in keys.All)
        {
            var unsigned = new SightingReport(validator, nowMs, own);
            var report = unsigned with { Signature = keys.SignSightings(validator, chain.Genesis.ChainId, unsigned.ToBody()) };
            if (core.TryAdd(report, validators, nowMs)) _ = gossip.Publish(name, report.ToBytes(), CancellationToken.None);
        }
    }

    /// <summary>Nodes differ in their heights and clocks, so only a broken report is its sender's fault.</summary>
    private async Task<GossipVerdict> Validate(GossipMessage message)
    {
        SightingReport report;
        try
        {
            report = SightingReport.FromBytes(message.Payload.Span);
        }
        catch (MalformedException)
        {
            return GossipVerdict.Reject;
        }

        if (!report.IsSigned(chain.Genesis.ChainId)) return GossipVerdict.Reject;
        var validators = await ReadValidators(CancellationToken.None);
        lock (gate) return core.TryAdd(report, validators, NowMs) ? GossipVerdict.Accept : GossipVerdict.Ignore;
    }

    private async Task<ValidatorSet> ReadValidators(CancellationToken cancellation) =>
        (await chain.State.Read(Caller, (_, tip) => tip.Validators, cancellation)).Value;
}
