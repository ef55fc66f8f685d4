using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Grpc.Core;
using Grpc.Net.Client;
using Vivim.Protocol;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>
/// A connection to one node. Results that are <c>V1</c> messages are the node's unverified claims. Verified results use the types of
/// <c>Vivim.Protocol</c>. Safe for concurrent use. Every method throws <see cref="VivimException"/> if the node refuses the call or does
/// not answer.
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

    /// <summary>The largest message that the client accepts, in bytes. It fits the largest block with its receipts.</summary>
    private const int MaxMessageSize = 64 << 20;

    private readonly GrpcChannel channel;
    private readonly TimeProvider time;
    private readonly TimeSpan patience;
    private readonly V1.Chain.ChainClient chain;
    private readonly V1.Identity.IdentityClient identity;
    private readonly V1.Graph.GraphClient graph;

    private VivimClient(Uri node, GrpcChannel channel, TimeProvider time, TimeSpan patience)
    {
        Node = node;
        this.channel = channel;
        this.time = time;
        this.patience = patience;
        chain = new V1.Chain.ChainClient(channel);
        identity = new V1.Identity.IdentityClient(channel);
        graph = new V1.Graph.GraphClient(channel);
    }

    /// <summary>The address given to <see cref="Connect"/>.</summary>
    public Uri Node { get; }

    /// <summary>Creates a client. The first call opens the connection.</summary>
    /// <param name="node">The node's address, or null for <see cref="DefaultNode"/>. <c>http://</c> means HTTP/2 without TLS.</param>
    /// <param name="patience">
    /// How long reads retry a node that does not answer. Null disables these retries. The client always retries a few times if the node has
    /// no capacity for a call.
    /// </param>
    /// <param name="source">The local address to call from, or null to let the system choose.</param>
    public static VivimClient Connect(Uri? node = null, TimeSpan? patience = null, TimeProvider? time = null, IPAddress? source = null)
    {
        node ??= DefaultNode;
        var handler = new SocketsHttpHandler
        {
            ConnectTimeout = TimeSpan.FromSeconds(5),
            KeepAlivePingDelay = TimeSpan.FromSeconds(10),
            KeepAlivePingTimeout = TimeSpan.FromSeconds(10),
            EnableMultipleHttp2Connections = true,
            UseProxy = !node.IsLoopback,
            ConnectCallback = source is null ? null : (to, cancellationToken) => OpenAsync(source, to.DnsEndPoint, cancellationToken),
        };
        var options = new GrpcChannelOptions
        {
            HttpHandler = handler,
            DisposeHttpClient = true,
            MaxReceiveMessageSize = MaxMessageSize,
            InitialReconnectBackoff = TimeSpan.FromMilliseconds(100),
            MaxReconnectBackoff = TimeSpan.FromSeconds(1),
        };
        return new VivimClient(node, GrpcChannel.ForAddress(node, options), time ?? TimeProvider.System, patience ?? TimeSpan.Zero);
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

    public Task<V1.GetStatusResponse> GetStatusAsync(CancellationToken cancellationToken = default) =>
        CallAsync(o => chain.GetStatusAsync(new V1.GetStatusRequest(), o), cancellationToken);

    /// <summary>
    /// Gets the node's genesis, which is only as trustworthy as the node. Compare its hash with one from another source, or keep the file.
    /// </summary>
    /// <exception cref="InvalidDataException">The node sent an invalid genesis.</exception>
    public async Task<GenesisFile> GetGenesisAsync(CancellationToken cancellationToken = default)
    {
        var response = await CallAsync(o => chain.GetGenesisAsync(new V1.GetGenesisRequest(), o), cancellationToken);
        return GenesisFile.FromJson(response.Genesis.Span);
    }

    /// <summary>The identity of a did:vivim, or of the did:key that signs for it.</summary>
    public Task<V1.GetIdentityResponse> GetIdentityAsync(Did did, CancellationToken cancellationToken = default) =>
        CallAsync(o => identity.GetIdentityAsync(new V1.GetIdentityRequest { Did = did.ToString() }, o), cancellationToken);

    /// <summary>Gets a DID's nonce, quota and follow counts. A DID that has sent nothing has an empty account.</summary>
    public Task<V1.GetAccountResponse> GetAccountAsync(Did did, CancellationToken cancellationToken = default) =>
        CallAsync(o => identity.GetAccountAsync(new V1.GetAccountRequest { Did = did.ToString() }, o), cancellationToken);

    /// <summary>Lists the validators of the next heights and the authorities' open proposals, without a proof.</summary>
    public Task<V1.ListValidatorsResponse> ListValidatorsAsync(CancellationToken cancellationToken = default) =>
        CallAsync(o => chain.ListValidatorsAsync(new V1.ListValidatorsRequest(), o), cancellationToken);

    /// <summary>Asks whether one did:vivim follows another, without a proof.</summary>
    public Task<V1.GetEdgeResponse> GetEdgeAsync(Did follower, Did followee, CancellationToken cancellationToken = default) =>
        CallAsync(
            o => graph.GetEdgeAsync(new V1.GetEdgeRequest { Follower = follower.ToString(), Followee = followee.ToString() }, o),
            cancellationToken);

    /// <summary>One page of a person's followers.</summary>
    /// <param name="pageSize">At most 1,000, or 0 for the node's default.</param>
    /// <param name="pageToken">The token from the previous page, or empty for the first page.</param>
    public Task<V1.ListFollowersResponse> ListFollowersAsync(
        Did did, uint pageSize = 0, string pageToken = "", CancellationToken cancellationToken = default) =>
        CallAsync(
            o => graph.ListFollowersAsync(
                new V1.ListFollowersRequest { Did = did.ToString(), PageSize = pageSize, PageToken = pageToken }, o),
            cancellationToken);

    /// <summary>All followers of a person, page by page.</summary>
    public async IAsyncEnumerable<V1.Follower> FollowersAsync(
        Did did, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var token = "";
        do
        {
            var page = await ListFollowersAsync(did, pageSize: 1_000, token, cancellationToken);
            foreach (var follower in page.Followers) yield return follower;
            token = page.NextPageToken;
        }
        while (token.Length > 0);
    }

    /// <summary>Gets a block with its certificate and receipts.</summary>
    /// <param name="height">The block's height, or 0 for the latest block.</param>
    public Task<V1.GetBlockResponse> GetBlockAsync(ulong height, CancellationToken cancellationToken = default) =>
        CallAsync(o => chain.GetBlockAsync(new V1.GetBlockRequest { Height = height }, o), cancellationToken);

    /// <summary>Gets the current state of a transaction, as far as the node knows it.</summary>
    public Task<V1.GetTransactionResponse> GetTransactionAsync(Hash256 id, CancellationToken cancellationToken = default) =>
        CallAsync(o => chain.GetTransactionAsync(new V1.GetTransactionRequest { Id = id.ToString() }, o), cancellationToken);

    /// <summary>
    /// Submits a transaction, and returns once the node has made it durable.
    /// Without an answer the outcome is unknown, so the client resends the same bytes for up to 5 minutes.
    /// </summary>
    public Task<V1.SubmitResponse> SubmitAsync(TransactionEnvelope transaction, CancellationToken cancellationToken = default) =>
        SubmitAsync(transaction, Backoff.DefaultLimit, cancellationToken);

    /// <summary>
    /// Submits a transaction with a chosen retry period. Use this overload to fail over to another node with the same bytes.
    /// </summary>
    /// <param name="patience">How long to retry if the node does not answer. Zero makes a single attempt.</param>
    public Task<V1.SubmitResponse> SubmitAsync(
        TransactionEnvelope transaction, TimeSpan patience, CancellationToken cancellationToken = default)
    {
        var request = new V1.SubmitRequest { Transaction = transaction.ToMessage() };
        return CallAsync(o => chain.SubmitAsync(request, o), patience, cancellationToken);
    }

    /// <summary>
    /// Submits many transactions and yields one outcome for each, in order. If the connection breaks, resends the unanswered transactions
    /// for up to 5 minutes. At most <see cref="SubmitPipeline.MaxUnanswered"/> transactions are in flight at a time.
    /// </summary>
    public async IAsyncEnumerable<Submission> SubmitManyAsync(
        IAsyncEnumerable<TransactionEnvelope> transactions, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        using var pipeline = new SubmitPipeline(ct => chain.SubmitMany(cancellationToken: ct), Node, new Backoff(time));
        await foreach (var submission in pipeline.RunAsync(transactions, cancellationToken)) yield return submission;
    }

    /// <summary>Waits until an acknowledged transaction is in a block.</summary>
    /// <exception cref="VivimException">
    /// EXPIRED if no block included the transaction by its expiry height. UNKNOWN if the node never saw it. If the pool dropped it, the
    /// reason says why, such as POOL_FULL or DROPPED_BY_OPERATOR. You may resend a dropped transaction unchanged.
    /// </exception>
    public async Task<V1.TransactionReceipt> AwaitReceiptAsync(Hash256 id, CancellationToken cancellationToken = default)
    {
        var request = new V1.GetTransactionRequest { Id = id.ToString(), Wait = true };
        while (true)
        {
            var answer = await CallAsync(o => chain.GetTransactionAsync(request, o), Backoff.DefaultLimit, cancellationToken);
            if (answer.State == V1.TransactionState.Committed) return answer.Receipt;
            if (answer.State == V1.TransactionState.Expired)
                throw new VivimException(
                    "EXPIRED", $"no block took transaction {id} before its expiry height; send it again with a later one");
            if (answer.State == V1.TransactionState.Dropped)
                throw new VivimException(answer.Dropped.Reason, $"the pool has dropped transaction {id}: {answer.Dropped.Message}");
            if (answer.State == V1.TransactionState.Unknown)
                throw new VivimException("UNKNOWN", $"the node does not know transaction {id}; submit it first");
        }
    }

    /// <summary>
    /// Streams blocks in order, each once. Fails if the node is unreachable at the start. If the node becomes unreachable later, retries
    /// for up to 5 minutes.
    /// </summary>
    /// <param name="from">The height to start at. Both 0 and 1 mean the first block.</param>
    /// <param name="watch">Whether to keep streaming new blocks instead of stopping at the latest one.</param>
    public async IAsyncEnumerable<V1.GetBlockResponse> BlocksAsync(
        ulong from, bool watch = false, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await GetStatusAsync(cancellationToken);
        var next = Math.Max(from, 1);
        var stream = ResumableStream.ReadAsync(
            ct => ValueTask.FromResult(chain.StreamBlocks(new() { FromHeight = next, Watch = watch }, cancellationToken: ct)),
            watch, Node, time, cancellationToken);
        await foreach (var block in stream)
        {
            if (block.Height < next) continue;
            if (block.Height > next) throw new VivimException("BLOCK_MISSING", $"the node sent block {block.Height} where {next} was due");
            next++;
            yield return block;
        }
    }

    /// <summary>
    /// Streams events in order, each once. Fails if the node is unreachable at the start. If the node becomes unreachable later, retries
    /// for up to 5 minutes.
    /// </summary>
    /// <param name="from">The cursor to start at, inclusive.</param>
    /// <param name="authors">Selects events whose actor is one of these DIDs (at most 1,024). Null selects all.</param>
    /// <param name="types">Selects events of these types, e.g. FOLLOWED. Null selects all.</param>
    /// <param name="watch">Whether to keep streaming new events instead of stopping at the latest one.</param>
    /// <exception cref="VivimException">
    /// Also thrown if the node no longer has the cursor or has not reached it yet.
    /// STREAM_STALLED if the caller is not watching and no event has arrived for 5 minutes.
    /// </exception>
    public async IAsyncEnumerable<V1.Event> EventsAsync(
        EventCursor from = default,
        IEnumerable<Did>? authors = null,
        IEnumerable<string>? types = null,
        bool watch = false,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var request = new V1.SubscribeEventsRequest { From = from.ToString(), Watch = watch };
        request.Authors.AddRange((authors ?? []).Select(a => a.ToString()));
        request.Types_.AddRange(types ?? []);
        await GetStatusAsync(cancellationToken);
        EventCursor? last = null;
        var waitingSince = time.GetTimestamp();
        var stream = ResumableStream.ReadAsync(
            ct => ValueTask.FromResult(chain.SubscribeEvents(request, cancellationToken: ct)), watch, Node, time, cancellationToken);
        await foreach (var item in stream)
        {
            if (item.ItemCase == V1.SubscribeEventsResponse.ItemOneofCase.Progress) request.From = item.Progress;
            // A node could keep sending progress markers forever.
            if (!watch && time.GetElapsedTime(waitingSince) >= ResumableStream.StallLimit) throw ResumableStream.Stalled(Node);
            if (item.ItemCase != V1.SubscribeEventsResponse.ItemOneofCase.Event) continue;
            var cursor = EventCursor.Parse(item.Event.Cursor);
            if (cursor <= last) continue;
            last = cursor;
            request.From = item.Event.Cursor;
            yield return item.Event;
            waitingSince = time.GetTimestamp();
        }
    }

    public void Dispose() => channel.Dispose();

    /// <summary>Makes a call, and retries it for as long as the client's patience allows.</summary>
    internal Task<T> CallAsync<T>(Func<CallOptions, AsyncUnaryCall<T>> call, CancellationToken cancellationToken) =>
        CallAsync(call, patience, cancellationToken);

    /// <summary>
    /// Retries a call until the node answers, for at most <paramref name="limit"/> plus one last attempt.
    /// If the node has no capacity, retries after the delay that it asks for, <see cref="RoomRetries"/> times even without patience.
    /// </summary>
    private async Task<T> CallAsync<T>(Func<CallOptions, AsyncUnaryCall<T>> call, TimeSpan limit, CancellationToken cancellationToken)
    {
        var backoff = new Backoff(time, limit);
        var roomBackoff = new Backoff(time);
        for (var attempt = 0; ; attempt++)
        {
            try
            {
                using var pending =
                    call(new CallOptions(deadline: time.GetUtcNow().UtcDateTime + CallTimeout, cancellationToken: cancellationToken));
                return await pending;
            }
            catch (RpcException e) when (cancellationToken.IsCancellationRequested)
            {
                throw new OperationCanceledException("the call was cancelled", e, cancellationToken);
            }
            catch (RpcException e)
            {
                var failure = VivimException.From(e, Node);
                if (!failure.IsTransient) throw failure;
                if (await backoff.TryWaitAsync(cancellationToken, failure.RetryAfter)) continue;
                if (!failure.IsNoRoom || attempt >= RoomRetries || !await roomBackoff.TryWaitAsync(cancellationToken, failure.RetryAfter))
                    throw failure;
            }
        }
    }

    private static async ValueTask<Stream> OpenAsync(IPAddress source, EndPoint node, CancellationToken cancellationToken)
    {
        var socket = new Socket(source.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            socket.Bind(new IPEndPoint(source, 0));
            await socket.ConnectAsync(node, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
