using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Vivim.Chain.Consensus;
using Vivim.Chain.Ledger;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Keys;

namespace Vivim.Chain.Metrics;

/// <summary>How many rounds consensus needs, and where its time is, as this node sees it.</summary>
internal sealed class ConsensusInstruments
{
    private readonly Histogram<long> needed;
    private readonly ConcurrentDictionary<PublicKey, uint> rounds = [];
    private volatile ChainTip? tip;

    public ConsensusInstruments(Meter meter, TimeProvider clock)
    {
        needed = meter.CreateHistogram(
            "vivim.commit.rounds",
            "rounds",
            "Rounds that a committed height has needed; 1 is the least",
            advice: new InstrumentAdvice<long> { HistogramBucketBoundaries = [1, 2, 3, 5, 8, 13, 21] });
        meter.CreateObservableGauge(
            "vivim.consensus.round",
            Highest,
            description: "The highest round that a validator on this node was in when it last reported, every second or so; "
                + "0 is the first");
        meter.CreateObservableGauge(
            "vivim.chain.time.ahead",
            () => tip is { } last
                ? [new Measurement<double>(last.AheadOf(clock.GetUtcNow().ToUnixTimeMilliseconds()).TotalSeconds)]
                : Array.Empty<Measurement<double>>(),
            "s",
            "How far the time of the last block is ahead of this node's clock; 0 where it is not");
    }

    /// <summary>A height is committed.</summary>
    public void Count(BlockCommitted committed)
    {
        tip = committed.Tip;
        if (committed.Tip.Certificate is { } certificate) needed.Record(certificate.Round + 1L);
        // Until the next report: a height that is over says nothing of the one under way.
        rounds.Clear();
    }

    public void Record(ValidatorReport report) => rounds[report.Validator] = report.Round;

    private IEnumerable<Measurement<long>> Highest() => [new(rounds.Values.DefaultIfEmpty().Max())];
}
