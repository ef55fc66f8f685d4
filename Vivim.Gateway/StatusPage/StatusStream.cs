using System.Data.Common;
using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Threading.Channels;
using Akka.Actor;
using Vivim.Actors.Supervision;
using Vivim.Chain.Queries;
using Vivim.Gateway.Clustering;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Social.Content;
using Vivim.Social.Feeds;

namespace Vivim.Gateway.StatusPage;

/// <summary>
/// What one open status page is sent: the node's status every second, and what fails, moves, joins or leaves as it happens, without paths,
/// addresses and causes.
/// </summary>
internal sealed class StatusStream(ClusterNodes node, IChain chain, NodeContent? content, FeedQueries? feeds)
{
    /// <summary>Events from before to begin with.</summary>
    private const int Past = 20;

    /// <summary>What people call a node that is on its own.</summary>
    private const string Alone = "this node";

    /// <summary>What a member is called whose name is not known yet, or no longer.</summary>
    private const string Unnamed = "another node";

    /// <summary>What every node tells of every member; the page's own node is enough.</summary>
    private static readonly SupervisionKind[] OfMembers =
        [
            SupervisionKind.MemberUp, SupervisionKind.Unreachable, SupervisionKind.Reachable, SupervisionKind.Down,
            SupervisionKind.MemberRemoved,
        ];

    /// <summary>Items that wait for a slow reader; then it gets fewer.</summary>
    private const int Ahead = 8;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan NamesInterval = TimeSpan.FromSeconds(10);

    private readonly Channel<SseItem<string>> items = Channel.CreateBounded<SseItem<string>>(Ahead);
    private IReadOnlyDictionary<Address, string> names = new Dictionary<Address, string>();
    private IReadOnlyList<object> validators = [];
    private ulong? validatorsAt;

    /// <summary>The items, until cancelled.</summary>
    public async IAsyncEnumerable<SseItem<string>> Read([EnumeratorCancellation] CancellationToken cancellation)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var sending = Task.WhenAll(Send(SendStatus, stop.Token), Send(SendEvents, stop.Token));
        try
        {
            while (await MayRead(cancellation))
            {
                while (items.Reader.TryRead(out var item)) yield return item;
            }
        }
        finally
        {
            await stop.CancelAsync();
            await sending;
        }
    }

    /// <summary>An end that was asked for is the end of the stream, and no failure.</summary>
    private async Task<bool> MayRead(CancellationToken cancellation)
    {
        try
        {
            return await items.Reader.WaitToReadAsync(cancellation);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            return false;
        }
    }

    private async Task Send(Func<CancellationToken, Task> send, CancellationToken cancellation)
    {
        try
        {
            await send(cancellation);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // The reader has gone.
        }
        catch (Exception e)
        {
            // The page connects again.
            items.Writer.TryComplete(e);
        }
    }

    private async Task SendStatus(CancellationToken cancellation)
    {
        for (var round = 0; ; round++)
        {
            if (round % (int)(NamesInterval / Interval) == 0) await ReadNames(cancellation);
            await Send("status", await Status(cancellation), cancellation);
            await Task.Delay(Interval, cancellation);
        }
    }

    private async Task SendEvents(CancellationToken cancellation)
    {
        await ReadNames(cancellation);
        var self = Akka.Cluster.Cluster.Get(node.System).SelfAddress.ToString();
        await foreach (var item in node.Supervision.Watch(SupervisionFilter.News, Past, null, cancellation))
        {
            var name = node.IsAlone ? Alone : item.Node;
            if (item.Event is not { } e)
            {
                await Send("supervision", new { Node = name, item.Lost }, cancellation);
                continue;
            }

            var isOfMember = OfMembers.Contains(e.Kind);
            if (isOfMember && item.Address != self) continue;
            if (isOfMember && e.Path != self) name = names.FirstOrDefault(known => known.Key.ToString() == e.Path).Value ?? Unnamed;
            // Show only a worker's state changes. The details of other events may contain an address.
            var change = e.Kind == SupervisionKind.WorkerChanged ? e.Detail : "";
            var kind = KebabCase.Of(e.Kind.ToString());
            await Send("supervision", new { e.AtMs, Node = name, Kind = kind, e.Region, Change = change }, cancellation);
        }
    }

    private async Task<object> Status(CancellationToken cancellation)
    {
        var height = chain.Blocks.Newest;
        if (height != validatorsAt)
        {
            var list = await chain.Validators.List(cancellation);
            var shown = list.Validators.Select(entry =>
                new { Did = Did.OfKey(entry.Key).ToString(), entry.Power, entry.IsNextProposer, IsJailed = entry.JailHeight > 0 });
            validators = [.. shown];
            validatorsAt = height;
        }

        var cluster = Akka.Cluster.Cluster.Get(node.System);
        var nodes = cluster.State.Members.Select(member => new
        {
            Name = node.IsAlone ? Alone : names.GetValueOrDefault(member.Address, Unnamed),
            Status = member.Status.ToString().ToLowerInvariant(),
            Unreachable = cluster.State.Unreachable.Contains(member),
            IsSelf = member.Address == cluster.SelfAddress,
        });
        return new
        {
            chain.Genesis.ChainId,
            Height = height,
            Version = ProgramVersion.Number,
            Nodes = nodes.OrderBy(member => member.Name, StringComparer.Ordinal),
            Validators = validators,
            Content = content?.Summary,
            FeedLag = feeds?.Lag,
        };
    }

    private async Task ReadNames(CancellationToken cancellation)
    {
        try
        {
            names = await node.NodeNames(cancellation);
        }
        catch (DbException)
        {
            // The names are in the database; while that is away, those known before are as good.
        }
    }

    private ValueTask Send(string type, object value, CancellationToken cancellation) =>
        items.Writer.WriteAsync(new SseItem<string>(JsonSerializer.Serialize(value, JsonSerializerOptions.Web), type), cancellation);
}
