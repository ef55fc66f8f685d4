using Vivim.Agents.Moderation;
using Vivim.Agents.Moderation.Waves;
using Vivim.Agents.Persistence;
using Vivim.Chain.Queries;
using Vivim.Protocol;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Sightings;

/// <summary>What this operator sees of the other validators, and of spam. Not thread-safe.</summary>
internal sealed class OwnSightings(IChain chain, AgentStore store)
{
    private const string Caller = "sightings";

    /// <summary>On a chain that makes more blocks between two looks, the newest ones are sample enough.</summary>
    private const ulong MaxBlocksPerLook = 100;

    private const long WaveLifetimeMs = TimeSpan.MillisecondsPerHour;

    /// <summary>Spammers must leave room in a report for the other kinds.</summary>
    private const int MaxWaves = SightingReport.MaxSightings / 2;

    private SilenceCore? silence;
    private ulong readHeight;

    /// <summary>The decision for each wave, by the wave's first post.</summary>
    public Dictionary<Hash256, Decision> Waves { get; private set; } = [];

    /// <summary>Reads the blocks and the moderation agent's proposals since the last look.</summary>
    public async Task<List<Sighting>> Look(ValidatorSet validators, CancellationToken cancellation)
    {
        if (silence?.Validators.Hash != validators.Hash) silence = new SilenceCore(validators);
        var newest = chain.Blocks.Newest;
        var from = Math.Max(readHeight, newest - Math.Min(newest, MaxBlocksPerLook)) + 1;
        (await chain.Blocks.ListSigners(Caller, validators, from, newest, cancellation)).ForEach(silence.Add);
        readHeight = newest;
        Waves = await store.Read(ReadWaves, cancellation);
        return
        [
            .. silence.ListSilent().Select(key => new Sighting(SightingKind.ValidatorSilent, new Hash256(key.Bytes))),
            .. Waves.Keys.Select(post => new Sighting(SightingKind.SpamWave, post)),
        ];
    }

    /// <summary>A wave counts from its proposal on, unless a person finds it harmless.</summary>
    private Dictionary<Hash256, Decision> ReadWaves(AgentTables tables)
    {
        var fromMs = tables.NowMs - WaveLifetimeMs;
        var waves =
            from decision in tables.Decisions.ListProposed(ModerationTools.LabelPost, fromMs)
                .Concat(Waves.Values.Select(known => tables.Decisions.Find(known.Id)).OfType<Decision>())
            where decision.CreatedMs >= fromMs && decision.State <= DecisionState.Done && decision.UndoneBy == 0
            let earlier = WaveLog.ListEarlier(decision)
            where earlier.Count > 0 && WaveLog.GetLabel(decision) == ModerationCore.Spam
            orderby decision.Id descending
            select KeyValuePair.Create(earlier[0], decision);
        return waves.DistinctBy(wave => wave.Key).Take(MaxWaves).ToDictionary();
    }
}
