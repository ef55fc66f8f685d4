using Vivim.Agents.Definitions;
using Vivim.Agents.Persistence;
using Vivim.Agents.SocialTools;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.Messaging.Delegates;

namespace Vivim.Agents.Events;

/// <summary>Where the events of all agents come from.</summary>
internal sealed record EventAccess(Inboxes Inboxes, IMessageReader Messages, AgentStore Store, TimeProvider Clock);

/// <summary>What the sources of one agent's events share.</summary>
internal sealed record EventScope(AgentDefinition Definition, AgentContext Agent, EventAccess Access)
{
    /// <summary>How far back tags and messages count, so that an agent which has long been stopped answers no old ones.</summary>
    public const long LookBackMs = TimeSpan.MillisecondsPerDay;

    /// <summary>How long a post's text may take to come from another operator.</summary>
    public const long TextPatienceMs = 10 * TimeSpan.MillisecondsPerMinute;

    private const string Prefix = "event/";

    public ISocialReader Social => Access.Inboxes.Social;

    public long NowMs => Access.Clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>The id of an assigned task has no slash.</summary>
    public static bool IsEvent(AgentTask task) => task.Id.StartsWith(Prefix, StringComparison.Ordinal);

    /// <param name="cause">The kind of the event, a slash, and what tells it from others.</param>
    /// <param name="facts">They go into the log, so they name texts and quote none.</param>
    public AgentTask CreateTask(string cause, string summary, object facts) => new()
    {
        Id = CreateId(cause),
        Capability = Definition.Capabilities is [var first, ..] ? first : Definition.Name,
        Summary = summary,
        Input = SocialJson.Write(facts),
    };

    /// <summary>Finds the newest decision of an event's task.</summary>
    public Decision? FindDecision(AgentTables tables, string cause) => tables.Decisions.FindLatest(Definition.Name, CreateId(cause));

    public Task<long?> FindCursor(string source, CancellationToken cancellation) =>
        Access.Store.Read(tables => tables.Cursors.Find(Definition.Name, source), cancellation);

    public Task AdvanceCursor(string source, long position) =>
        Access.Store.Write(tables => tables.Cursors.Advance(Definition.Name, source, position));

    public async Task<FeedPost?> FindPost(Reader reader, string id, CancellationToken cancellation) => id.Length == 0
        ? null
        : (await Social.FindPosts(reader, [Hash256.FromHex(id)], cancellation)).Find(post => !post.IsDeleted);

    private string CreateId(string cause) => $"{Prefix}{Definition.Name}/{cause}";
}
