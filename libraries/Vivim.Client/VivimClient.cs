using System.Net;
using Grpc.Core;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>
/// A connection to one node, or to any node of one cluster. Results that are <c>V1</c> messages are the node's unverified
/// claims. Verified results use the types of <c>Vivim.Protocol</c>. Safe for concurrent use. Every method throws
/// <see cref="VivimException"/> if the node refuses the call or does not answer. A client can have 200 streams open.
/// For more, connect again.
/// </summary>
public sealed partial class VivimClient : IDisposable
{
    /// <summary>Where a node listens by default.</summary>
    public static readonly Uri DefaultNode = new("http://127.0.0.1:8081");

    /// <summary>The timeout of one call. Longer waits use several calls.</summary>
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How many times a client without patience retries a call that the node had no capacity for.
    /// Each retry waits for the delay that the node asks for, at most 5 s.
    /// </summary>
    internal const int RoomRetries = 5;

    /// <summary>The default patience with several nodes. It outlasts a failover of their database.</summary>
    private static readonly TimeSpan ClusterPatience = TimeSpan.FromMinutes(1);

    private readonly CallInvoker channel;
    private readonly TimeProvider time;
    private readonly TimeSpan? patience;
    private readonly V1.Chain.ChainClient chain;
    private readonly V1.Identity.IdentityClient identity;
    private readonly V1.Graph.GraphClient graph;
    private ulong minHeight;

    private VivimClient(IReadOnlyList<Uri> nodes, IPAddress? source, TimeProvider time, TimeSpan? patience)
    {
        var pingInterval = TimeSpan.FromSeconds(nodes.Count > 1 ? 5 : 10);
        Nodes = nodes;
        Selector = new([.. nodes.Select(node => new NodeChannel(node, source, pingInterval))], () => MinHeight, time);
        channel = Selector.Invoker;
        this.time = time;
        this.patience = patience;
        chain = new V1.Chain.ChainClient(channel);
        identity = new V1.Identity.IdentityClient(channel);
        graph = new V1.Graph.GraphClient(channel);
    }

    /// <summary>The address that calls go to at present.</summary>
    public Uri Node => Selector.Current;

    /// <summary>All addresses of this client.</summary>
    public IReadOnlyList<Uri> Nodes { get; }

    /// <summary>
    /// Reads answer from this height or a later one, or else fail with NODE_BEHIND. Each receipt that this client awaits raises it.
    /// So a read shows the client's own actions, and a proof waits until they are certified.
    /// After a chain is restored to an earlier height, connect again, unless <see cref="ResendLostAsync"/> has lowered it.
    /// </summary>
    public ulong MinHeight => Interlocked.Read(ref minHeight);

    internal NodeSelector Selector { get; }

    /// <summary>By default, a client that has never reached a node fails at once, as one that is offline should.</summary>
    private TimeSpan Patience => patience ?? (Selector.HasAnswered ? ClusterPatience : TimeSpan.Zero);

    /// <summary>Creates a client. The first call opens the connection.</summary>
    /// <param name="node">The node's address, or null for <see cref="DefaultNode"/>. <c>http://</c> means HTTP/2 without TLS.</param>
    /// <param name="patience">
    /// How long reads retry a node that does not answer. Null disables these retries. The client always retries a few times if the node has
    /// no capacity for a call.
    /// </param>
    /// <param name="source">The local address to call from, or null to let the system choose.</param>
    public static VivimClient Connect(
        Uri? node = null, TimeSpan? patience = null, TimeProvider? time = null, IPAddress? source = null) =>
        ConnectToCluster([node ?? DefaultNode], patience, time, source);

    /// <summary>
    /// Creates a client that calls the first ready node, and moves to another when that one fails. Streams go on from their
    /// cursors. A call that must not happen twice is not repeated: it fails with <see cref="VivimException.OutcomeUnknown"/>.
    /// Calls fail with NODES_DIFFER if the nodes have different chains or operators.
    /// </summary>
    /// <param name="nodes">Nodes of one cluster. With a single address, this is <see cref="Connect"/>.</param>
    /// <param name="patience">How long a call outlasts an outage. Null means a minute, once any node has answered.</param>
    /// <param name="source">The local address to call from, or null to let the system choose.</param>
    /// <exception cref="ArgumentException">There is no address.</exception>
    public static VivimClient ConnectToCluster(
        IEnumerable<Uri> nodes, TimeSpan? patience = null, TimeProvider? time = null, IPAddress? source = null)
    {
        IReadOnlyList<Uri> distinct = [.. nodes.Distinct()];
        if (distinct.Count == 0) throw new ArgumentException("A client needs at least one address.", nameof(nodes));
        return new VivimClient(distinct, source, time ?? TimeProvider.System, patience);
    }

    /// <summary>Raises <see cref="MinHeight"/> to a height that the caller knows from elsewhere, such as another node.</summary>
    public void RequireHeight(ulong height)
    {
        for (var known = MinHeight; known < height; known = MinHeight) Interlocked.CompareExchange(ref minHeight, height, known);
    }

    /// <summary>
    /// Acts as the owner of a key, without asking the node. That suits a key that is about to register, or a validator's key.
    /// For a key that has registered with a recovery key, or was added later, use <see cref="AsAsync"/>.
    /// </summary>
    public Person As(SigningKey key) => new(this, key, Person.DidOf(key.PublicKey));

    /// <summary>Stores and reads files with the key of a registered person or an operator.</summary>
    public ContentClient Content(SigningKey key) => new(new TokenCalls(this, key, time), new V1.Content.ContentClient(channel), time);

    /// <summary>Reads feeds with the key of a registered person.</summary>
    public FeedClient Feeds(SigningKey key) => new(new TokenCalls(this, key, time), new V1.Social.SocialClient(channel), time);

    /// <summary>Reads the public feed, profiles' feeds, threads and searches without a key. All else fails with TOKEN_MISSING.</summary>
    public FeedClient PublicFeeds() => new(new TokenCalls(this, null, time), new V1.Social.SocialClient(channel), time);

    /// <summary>Finds people. With a key, a search obeys that person's mutes, and begins with those whom the person follows.</summary>
    public PeopleClient People(SigningKey? key = null) => new(new TokenCalls(this, key, time), new V1.People.PeopleClient(channel));

    /// <summary>This machine's time.</summary>
    internal DateTimeOffset Now => time.GetUtcNow();

    internal Task<T> CallFriendsAsync<T>(
        SigningKey key, Func<V1.Friends.FriendsClient, CallOptions, AsyncUnaryCall<T>> call, CancellationToken cancellationToken) =>
        new TokenCalls(this, key, time).CallAsync(options => call(new V1.Friends.FriendsClient(channel), options), cancellationToken);

    /// <summary>Reaches a person's mailbox and circles, with the signing key or a device that may message.</summary>
    public IMessagingClient Messaging(SigningKey key) =>
        new MessagingClient(new TokenCalls(this, key, time), new V1.Messaging.MessagingClient(channel), time);

    /// <summary>The operator's replica of a person's private logs, as that person.</summary>
    public SyncClient Sync(SigningKey key) => new(new TokenCalls(this, key, time), new V1.Sync.SyncClient(channel));

    /// <summary>Reaches a person's assistant, with the signing key or a device that may message.</summary>
    public ChatClient Chat(SigningKey key) => new(new TokenCalls(this, key, time), new V1.Chat.ChatClient(channel), time);

    /// <summary>Manages the grants of a person's AI clients, with that person's key.</summary>
    public GrantClient Grants(SigningKey key) =>
        new(this, new TokenCalls(this, key, time), new V1.Grants.GrantsClient(channel));

    /// <summary>Admits browsers to the page /operate, with an operator's key.</summary>
    public AdmissionOperator OperateAdmissions(SigningKey key) =>
        new(new TokenCalls(this, key, time), new V1.Admissions.AdmissionsClient(channel));

    /// <summary>Asks or decides who lives at the node's operator, with a person's key, an operator's, or none.</summary>
    public ResidentClient Residents(SigningKey? key = null) =>
        new(new TokenCalls(this, key, time), new V1.Residents.ResidentsClient(channel));

    /// <summary>Reports, appeals or moderates with a key, which the caller keeps alive.</summary>
    public ModerationClient Moderation(SigningKey key) =>
        new(new TokenCalls(this, key, time), new V1.Moderation.ModerationClient(channel));

    /// <summary>Administers the node's cluster with an operator's key.</summary>
    public ClusterOperator Operate(SigningKey key) => new(
        new TokenCalls(this, key, time),
        new V1.Cluster.ClusterClient(channel),
        new V1.Supervision.SupervisionClient(channel),
        new V1.Logs.LogsClient(channel));

    /// <summary>Administers the cluster's workers with an operator's key.</summary>
    public WorkerOperator OperateWorkers(SigningKey key) => new(new TokenCalls(this, key, time), new V1.Workers.WorkersClient(channel));

    /// <summary>Administers the cluster's pool with an operator's key.</summary>
    public PoolOperator OperatePool(SigningKey key) => new(new TokenCalls(this, key, time), new V1.Pool.PoolClient(channel));

    /// <summary>Reads the reputation of people with an operator's key.</summary>
    public ReputationOperator OperateReputation(SigningKey key) =>
        new(new TokenCalls(this, key, time), new V1.Reputation.ReputationClient(channel));

    /// <summary>Administers the cluster's API keys with an operator's key.</summary>
    public ApiKeyOperator OperateApiKeys(SigningKey key) => new(new TokenCalls(this, key, time), new V1.Keys.KeysClient(channel));

    /// <summary>Oversees the cluster's autonomous agents with an operator's key.</summary>
    public AgentOperator OperateAgents(SigningKey key) =>
        new(new TokenCalls(this, key, time), new V1.Agents.AgentsClient(channel));

    /// <summary>Uses the cluster's AI workers with an operator's or a person's key.</summary>
    public AiClient Ai(SigningKey key) => new(new TokenCalls(this, key, time), new V1.Ai.AiClient(channel));

    /// <summary>Administers this node's connections to other operators with an operator's key.</summary>
    public PeerOperator OperatePeers(SigningKey key) => new(new TokenCalls(this, key, time), new V1.Peers.PeersClient(channel));

    /// <summary>Closes the connection, and ends the calls under way.</summary>
    public void Dispose() => Selector.Dispose();

    /// <summary>Makes a call, and retries it for as long as the client's patience allows.</summary>
    internal Task<T> CallAsync<T>(Func<CallOptions, AsyncUnaryCall<T>> call, CancellationToken cancellationToken) =>
        CallAsync(call, limit: null, cancellationToken);

    /// <summary>
    /// Retries a call until a node answers, for at most <paramref name="limit"/> plus one last attempt.
    /// If the node has no capacity, retries after the delay that it asks for, <see cref="RoomRetries"/> times even without patience.
    /// </summary>
    /// <param name="limit">Null for the client's patience.</param>
    /// <param name="authorize">Adds a token to an attempt.</param>
    internal async Task<T> CallAsync<T>(
        Func<CallOptions, AsyncUnaryCall<T>> call,
        TimeSpan? limit,
        Action<CallAttempt>? authorize,
        CancellationToken cancellationToken)
    {
        Backoff? backoff = null;
        var roomBackoff = new Backoff(time);
        var wasSent = false;
        for (var retries = 0; ; retries++)
        {
            CallAttempt? attempt = null;
            VivimException failure;
            try
            {
                attempt = await Selector.BeginAsync(cancellationToken).ConfigureAwait(false);
                authorize?.Invoke(attempt);
                using var pending = call(attempt.Options.WithDeadline(time.GetUtcNow().UtcDateTime + CallTimeout));
                return await pending.ResponseAsync.ConfigureAwait(false);
            }
            catch (RpcException e) when (cancellationToken.IsCancellationRequested)
            {
                throw new OperationCanceledException("the call was cancelled", e, cancellationToken);
            }
            catch (RpcException e)
            {
                failure = attempt!.Fail(e);
            }
            catch (VivimException e) when (e.IsTransient)
            {
                failure = e;
            }

            wasSent |= attempt is not null && !failure.IsUnsent;
            failure.WasNeverSent = !wasSent;
            backoff ??= new Backoff(time, limit ?? Patience);
            if (MayRepeat(attempt, failure)
                && await backoff.TryWaitAsync(cancellationToken, failure.RetryAfter).ConfigureAwait(false))
            {
                continue;
            }

            // On an idle chain, the block that certifies MinHeight can take longer than one call may wait.
            var isDue = failure.IsNoRoom || (failure.Reason == ErrorReason.NotYetCertified.Name && MinHeight > 0);
            if (!isDue || retries >= RoomRetries) throw failure;
            if (!await roomBackoff.TryWaitAsync(cancellationToken, failure.RetryAfter).ConfigureAwait(false)) throw failure;
        }
    }

    /// <summary>Chooses the node for a stream, and waits for one for as long as the client's patience allows.</summary>
    internal Task<CallAttempt> BeginAsync(CancellationToken cancellationToken) =>
        ResumableStream.AwaitNodeAsync(Selector.BeginAsync, new Backoff(time, Patience), cancellationToken);

    /// <summary>Runs calls that share a session at one node. With several nodes, it begins again if that node is lost.</summary>
    internal async Task<T> RunSessionAsync<T>(Func<Task<T>> run, CancellationToken cancellationToken)
    {
        Backoff? backoff = null;
        var moves = 0;
        while (true)
        {
            var before = Node;
            try
            {
                return await run().ConfigureAwait(false);
            }
            catch (VivimException e) when (Selector.HasSeveral && (e.IsOutage || e.Reason == ErrorReason.SessionUnknown.Name))
            {
                backoff ??= new Backoff(time, Patience);
                // In a rolling restart, a long transfer can lose each node once.
                if (Node != before && ++moves <= Nodes.Count) backoff.Progress();
                if (!await backoff.TryWaitAsync(cancellationToken, e.RetryAfter).ConfigureAwait(false)) throw;
            }
        }
    }

    private Task<T> CallAsync<T>(
        Func<CallOptions, AsyncUnaryCall<T>> call, TimeSpan? limit, CancellationToken cancellationToken) =>
        CallAsync(call, limit, authorize: null, cancellationToken);

    /// <param name="attempt">Null if no node was found to call.</param>
    private bool MayRepeat(CallAttempt? attempt, VivimException failure)
    {
        if (!Selector.HasSeveral || attempt is null) return failure.IsTransient;
        // Only the default patience is limited to outages.
        if (patience is not null && attempt.IsRepeatable) return failure.IsTransient;
        return failure.IsNoRoom || (failure.IsOutage && (attempt.IsRepeatable || failure.IsUnsent));
    }
}
