using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Telemetry;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Secrets;
using Vivim.Agents.Ai.Stores;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.ToolServers;

/// <summary>What this node knows of one tool server.</summary>
internal sealed record KnownServer(ToolServerRecord Record, Outage Outage)
{
    public string Name => Record.Server.Name;

    /// <summary>The tools of its last answer, or null before the first.</summary>
    public IReadOnlyList<ServerTool>? Shown { get; init; }

    /// <summary>When to ask it again.</summary>
    public DateTimeOffset DueAt { get; init; }

    /// <summary>Why it has not answered the last time, or empty.</summary>
    public string Problem { get; init; } = "";

    public List<ServerTool> ListTools() => ApprovalCore.Compare(Record.Server.Tools, Shown);

    /// <summary>Takes a changed record. If another node has approved what this one has not seen, the last answer is outdated.</summary>
    public KnownServer With(ToolServerRecord changed)
    {
        var seen = Record.Server.Tools.Concat(Shown ?? []).Select(tool => tool.Hash).ToHashSet();
        var isCurrent = changed.Server.Tools.All(tool => seen.Contains(tool.Hash));
        return this with { Record = changed, Shown = isCurrent ? Shown : null, DueAt = default };
    }
}

/// <summary>Follows the cluster's stored tool servers, and what each of them shows this node. Thread-safe.</summary>
internal sealed class ServerWatch(
    AiStores stores, MasterKeys masterKeys, ProviderNetwork network, TimeProvider clock, ILogger log)
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ListTimeout = TimeSpan.FromSeconds(15);

    private readonly Lock gate = new();
    private readonly Lock refreshing = new();
    private volatile ImmutableSortedDictionary<string, KnownServer> servers =
        ImmutableSortedDictionary.Create<string, KnownServer>(StringComparer.Ordinal);

    private string stamp = "";

    /// <summary>By name. Each change makes a new instance.</summary>
    public ImmutableSortedDictionary<string, KnownServer> Servers => servers;

    /// <summary>Applies what has been stored, at whichever node.</summary>
    public Task Refresh(CancellationToken cancellation) => stores.Run(
        () =>
        {
            // Under one lock, so that an older read cannot bring a withdrawn approval back.
            lock (refreshing)
            {
                var current = stores.ToolServers.ReadStamp();
                if (current == stamp) return;
                Apply(stores.ToolServers.List());
                stamp = current;
            }
        },
        cancellation);

    /// <summary>Asks the servers whose turn has come for their tools.</summary>
    public Task LookAtDue(CancellationToken cancellation) =>
        Look(servers.Values.Where(server => server.DueAt <= clock.GetUtcNow()), cancellation);

    /// <summary>Asks some servers for their tools, all at once. A failure becomes that server's problem.</summary>
    public Task Look(IEnumerable<KnownServer> some, CancellationToken cancellation) => Task.WhenAll(some.Select(async server =>
    {
        try
        {
            var (session, _) = await Open(server.Record, cancellation);
            await session.DisposeAsync();
        }
        catch (CallRefusedException)
        {
            // Open has noted it.
        }
    }));

    /// <summary>Opens a session, which the caller disposes, and notes what the server shows in it.</summary>
    /// <exception cref="CallRefusedException">TOOL_FAILED or MASTER_KEY_UNUSABLE.</exception>
    public async Task<(ServerSession Session, List<ServerTool> Shown)> Open(ToolServerRecord record, CancellationToken cancellation)
    {
        ServerSession? session = null;
        try
        {
            var server = record.Server;
            var secret = record.Secret is { } envelope ? masterKeys.Open(ServerForm.CreateBinding(server), envelope) : "";
            session = new ServerSession(server, secret, network.To(server.AllowsPrivateAddress));
            var shown = await OpenInTime(session, server.Name, cancellation);
            Note(record, known => NoteAnswer(known, shown));
            return (session, shown);
        }
        catch (Exception e)
        {
            if (e is CallRefusedException) Note(record, known => NoteFailure(known, e.Message));
            if (session is not null) await session.DisposeAsync();
            throw;
        }
    }

    private static bool AreSame(ToolServerRecord first, ToolServerRecord second) =>
        first.Server.Name == second.Server.Name && first.Server.Address == second.Server.Address;

    private async Task<List<ServerTool>> OpenInTime(ServerSession session, string name, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(ListTimeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        try
        {
            return await session.Open(either.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw ErrorReason.ToolFailed.Because($"the tool server {name} has not listed its tools within {ListTimeout.TotalSeconds} s");
        }
    }

    private void Apply(List<ToolServerRecord> records)
    {
        lock (gate)
        {
            servers = records.ToImmutableSortedDictionary(record => record.Server.Name, Carry, StringComparer.Ordinal);
        }

        KnownServer Carry(ToolServerRecord record) => servers.GetValueOrDefault(record.Server.Name) switch
        {
            { } known when known.Record.Equals(record) => known,
            { } known when AreSame(known.Record, record) => known.With(record),
            _ => new KnownServer(record, new Outage($"listing the tools of {record.Server.Name}", log, clock)),
        };
    }

    private void Note(ToolServerRecord asked, Func<KnownServer, KnownServer> change)
    {
        lock (gate)
        {
            if (servers.GetValueOrDefault(asked.Server.Name) is { } known && AreSame(known.Record, asked))
            {
                servers = servers.SetItem(known.Name, change(known));
            }
        }
    }

    private KnownServer NoteAnswer(KnownServer known, List<ServerTool> shown)
    {
        known.Outage.End();
        var next = known with { Shown = shown, Problem = "", DueAt = clock.GetUtcNow() + LookInterval };
        var usable = known.ListTools().Where(tool => tool.State == ServerToolState.Approved).Select(tool => tool.Name).ToHashSet();
        foreach (var tool in next.ListTools().Where(tool => tool.State is ServerToolState.Changed or ServerToolState.Gone))
        {
            if (!usable.Contains(tool.Name)) continue;
            log.LogWarning("the tool {Tool} is not used, because its server no longer shows what was approved", tool.Name);
        }

        return next;
    }

    private KnownServer NoteFailure(KnownServer known, string problem)
    {
        known.Outage.Fail(problem);
        return known with { Problem = problem, DueAt = clock.GetUtcNow() + RetryInterval };
    }
}
