using Vivim.Agents.Definitions;
using Vivim.Agents.Persistence;
using Vivim.Agents.SocialTools;
using Vivim.Chain.Queries;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;

namespace Vivim.Agents.Exchanges;

/// <summary>
/// Refuses an agent's second reply to a post, and a post that would prolong an exchange beyond <see cref="TurnCore"/>'s
/// limit. It sees only the call, so it holds however the agent came to make it. Thread-safe.
/// </summary>
internal sealed class ExchangeGuard(IChain chain, ISocialReader social, IPostIndex posts, AgentStore store)
{
    /// <summary>Checks a call of <c>create_post</c>, and changes nothing.</summary>
    /// <exception cref="CallRefusedException">TOOL_FORBIDDEN, or a temporary refusal.</exception>
    public async Task Check(AgentDefinition agent, SocialCall call, CancellationToken cancellation)
    {
        var addressees = await FindAddressees(call, cancellation);
        await store.Read(tables => addressees.ConvertAll(one => CreateTurn(tables, agent, one)), cancellation);
    }

    /// <summary>Checks a call, and counts it before it is sent. A retry with the same key passes.</summary>
    /// <inheritdoc cref="Check"/>
    public async Task Admit(AgentDefinition agent, SocialCall call, CancellationToken cancellation)
    {
        var addressees = await FindAddressees(call, cancellation);
        if (addressees.Count == 0) return;
        await store.Write(tables =>
        {
            if (tables.Turns.Contains(call.Key)) return;
            foreach (var turn in addressees.ConvertAll(one => CreateTurn(tables, agent, one)))
            {
                tables.Turns.Add(call.Key, turn);
            }
        });
    }

    /// <summary>Takes back the count of a call that has published nothing.</summary>
    public Task Revoke(SocialCall call) => store.Write(tables => tables.Turns.Delete(call.Key));

    private AgentTurn CreateTurn(AgentTables tables, AgentDefinition agent, Addressee addressee)
    {
        var (person, prompt) = addressee;
        var turn = new AgentTurn(agent.Name, person)
        {
            Parent = addressee.Parent,
            Thread = addressee.Parent is null ? null : prompt?.Thread ?? addressee.Parent,
            Height = chain.Blocks.Newest,
        };
        if (addressee.IsAnswered || tables.Turns.HasReplied(turn))
        {
            throw ErrorReason.ToolForbidden.Because($"the agent has already replied to the post {turn.Parent}");
        }

        var quietMs = TurnCore.GetQuietMs(agent);
        var exchange = new EarlierTurns(
            Previous: prompt is null ? 0 : tables.Turns.FindHighest(turn, prompt.Created.Height, prompt.TimeMs - quietMs),
            InThread: tables.Turns.CountInThread(turn),
            IsUnprompted: addressee.IsOnlyMentioned && tables.NowMs - prompt?.TimeMs > quietMs);
        return TurnCore.FindNextTurn(exchange, TurnCore.GetLimit(agent, addressee.IsAi), agent.MaxTurns) is { } number
            ? turn with { Number = number }
            : throw ErrorReason.ToolForbidden.Because(
                $"the exchange with {person} has reached its limit of turns, so the agent leaves it the last word");
    }

    /// <summary>Finds whom a post would notify. A post that this node lacks is left to the chain to refuse.</summary>
    private async Task<List<Addressee>> FindAddressees(SocialCall call, CancellationToken cancellation)
    {
        List<Addressee> found = [];
        var parent = await PostTools.FindTarget(social, call, "reply_to", cancellation);
        if (await FindPost(parent, cancellation) is { } answered)
        {
            var isAnswered = await posts.HasReply(parent!.Value, call.Reader.Person, cancellation);
            found.Add(new Addressee(answered.Author, answered) { Parent = parent, IsAnswered = isAnswered });
        }

        if (await FindPost(await PostTools.FindTarget(social, call, "quote", cancellation), cancellation) is { } quoted)
        {
            found.Add(new Addressee(quoted.Author, quoted));
        }

        foreach (var person in PostTools.FindMentions(call.Arguments))
        {
            if (found.Exists(one => one.Person == person)) continue;
            found.Add(new Addressee(person, await FindNewestPost(call, person, cancellation)) { IsOnlyMentioned = true });
        }

        var others = found.Where(one => one.Person != call.Reader.Person).DistinctBy(one => one.Person).ToList();
        if (others.Count == 0) return others;
        var profiles = await social.GetProfiles(call.Reader, others.ConvertAll(one => one.Person), cancellation);
        return [.. others.Zip(profiles, (one, profile) => one with { IsAi = profile.IsAgent })];
    }

    private async Task<PostRecord?> FindNewestPost(SocialCall call, Did author, CancellationToken cancellation)
    {
        var page = await social.ListPosts(
            call.Reader, FeedKind.Profile, author.Identifier, new(At: null, Size: 1), cancellation);
        return page.Posts is [var newest] ? await FindPost(Hash256.FromHex(newest.Id), cancellation) : null;
    }

    private async Task<PostRecord?> FindPost(Hash256? id, CancellationToken cancellation)
    {
        if (id is not { } post) return null;
        var found = await chain.State.Get(SocialToolRegistry.Origin, [SocialKey.Post(post)], cancellation);
        return found.Value[0] is { } bytes ? PostRecord.FromBytes(bytes) : null;
    }

    /// <param name="Prompt">Null if the person has never posted.</param>
    private sealed record Addressee(Did Person, PostRecord? Prompt)
    {
        /// <summary>The prompt's id, if the post replies to it.</summary>
        public Hash256? Parent { get; init; }

        /// <summary>
        /// Whether the feeds have the agent's reply to it. After a restore, the agent's own tables may not.
        /// </summary>
        public bool IsAnswered { get; init; }

        public bool IsOnlyMentioned { get; init; }

        public bool IsAi { get; init; }
    }
}
