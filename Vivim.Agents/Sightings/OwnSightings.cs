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
    private const int MaxWaves = 4;

    /// <summary>A suspect post with fewer copies is no wave.</summary>
    private const int MinPosts = 3;

    /// <summary>
    /// Texts reach operators in different orders, so their waves begin with different posts, and differ in a few.
    /// The lowest ids are the same sample everywhere, and two of them tolerate such a difference.
    /// </summary>
    private const int PostsPerWave = 2;

    private SilenceCore? silence;
    private ulong readHeight;

    /// <summary>The decision for each wave, by each post that stands for it.</summary>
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

    private static List<KeyValuePair<Hash256, Decision>> Sample(AgentTables tables, Decision wave)
    {
        List<Hash256> posts = [Hash256.FromHex(wave.Target), .. WaveLog.ListOthers(tables, wave)];
        return posts.Count < MinPosts ? [] : [.. posts.Order().Take(PostsPerWave).Select(post => KeyValuePair.Create(post, wave))];
    }

    /// <summary>A wave counts from its proposal on, unless a person finds it harmless.</summary>
    private Dictionary<Hash256, Decision> ReadWaves(AgentTables tables)
    {
        var fromMs = tables.NowMs - WaveLifetimeMs;
        var waves =
            from decision in tables.Decisions.ListProposed(ModerationTools.LabelPost, fromMs)
                .Concat(Waves.Values.Select(known => tables.Decisions.Find(known.Id)).OfType<Decision>())
            where decision.CreatedMs >= fromMs && decision.State <= DecisionState.Done && decision.UndoneBy == 0
            where WaveLog.FindKind(decision) is not null && WaveLog.GetLabel(decision) == ModerationCore.Spam
            orderby decision.Id descending
            select decision;
        return waves.DistinctBy(wave => wave.Id)
            .Select(wave => Sample(tables, wave))
            .Where(sample => sample.Count > 0)
            .Take(MaxWaves)
            .SelectMany(sample => sample)
            .DistinctBy(post => post.Key)
            .ToDictionary();
    }
}
