using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Peers;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Keys;
using Vivim.Transport.Multistream;
using Vivim.Transport.Noise;
using Vivim.Transport.Scores;
using Vivim.Transport.Selection;
using Vivim.Transport.Streams;
using Vivim.Transport.Yamux;

namespace Vivim.Transport.Libp2p;

/// <summary>How a transport serves one protocol. See <see cref="ITransport.Handle"/>.</summary>
internal sealed record ProtocolHandler(int MaxPerConnection, Func<PeerStream, CancellationToken, Task> Serve);

/// <summary>What all connections of a transport share.</summary>
internal sealed record ConnectionContext(
    ConcurrentDictionary<string, ProtocolHandler> Handlers,
    ConnectionLimits Limits,
    PeerBook Book,
    RouteTable Routes,
    TimeProvider Clock,
    ILogger Log);

/// <summary>A yamux session over Noise. It hands each inbound stream to the handler of its protocol.</summary>
internal sealed class Libp2pConnection : IConnection, IDisposable
{
    /// <summary>Tells the peer why its connection is about to be closed. libp2p itself has only error codes for that.</summary>
    public const string GoodbyeProtocol = "/vivim/goodbye/1";

    private const int MaxGoodbyeLength = 400;

    private static readonly TimeSpan GoodbyeLimit = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, int> served = new(StringComparer.Ordinal);
    private readonly TaskCompletionSource introduced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConnectionContext context;
    private readonly YamuxSession session;
    private readonly NoiseStream secured;
    private readonly long opened;
    private string? closing;
    private volatile bool hasHeardGoodbye;
    private long penalizedStreams;

    public Libp2pConnection(Secured handshake, RawConnection raw, bool isInbound, ConnectionContext context)
    {
        this.context = context;
        secured = handshake.Stream;
        Peer = handshake.Peer;
        Address = raw.Address;
        Transport = raw.Transport;
        Origin = raw.Origin;
        Subnet = Subnet.OfOrigin(raw.Origin);
        RemoteIp = raw.RemoteIp;
        IsFromPunchPort = raw.IsFromPunchPort;
        Path = raw.Path;
        IsInbound = isInbound;
        opened = context.Clock.GetTimestamp();
        session = new YamuxSession(
            secured, new YamuxCore(isDialer: !isInbound, context.Limits.MaxStreams), NoiseStream.BatchBytes, context.Clock);
        Closed = ReasonOfEnd();
    }

    public PeerId Peer { get; }

    public Multiaddr Address { get; }

    public TransportType Transport { get; }

    /// <summary>See <see cref="PlacesCore.OriginOf"/>.</summary>
    public string Origin { get; }

    /// <summary>Where the peer is. For a relayed connection, that is where the relay is.</summary>
    public Subnet Subnet { get; }

    /// <inheritdoc cref="RawConnection.RemoteIp"/>
    public IPAddress? RemoteIp { get; }

    /// <inheritdoc cref="RawConnection.IsFromPunchPort"/>
    public bool IsFromPunchPort { get; }

    /// <inheritdoc cref="RawConnection.Path"/>
    public string? Path { get; }

    public bool IsRelayed => Transport == TransportType.Relay;

    /// <summary>Whether a hole punch has opened the connection, so that its address cannot be dialled.</summary>
    public bool IsPunched { get; init; }

    /// <summary>
    /// Whether this node has picked the peer. That is the dialler, unless the connection replaces a relayed one: then it is
    /// the dialler of that one.
    /// </summary>
    public bool IsChosen { get; set; }

    public bool IsInbound { get; }

    public TimeSpan Age => context.Clock.GetElapsedTime(opened);

    public ConnectionCounts Counts
    {
        get
        {
            var (roundTrip, bytesReceived, bytesSent, streams, _) = session.Counts;
            return new ConnectionCounts(roundTrip, bytesReceived, bytesSent, streams);
        }
    }

    public PeerDescription? Description
    {
        get;
        set
        {
            field = value;
            CheckIntroduction();
        }
    }

    public bool IsActive
    {
        get;
        set
        {
            field = value;
            CheckIntroduction();
        }
    }

    /// <summary>Ends when the peer has answered identify and, if both sides speak it, the hello. It may never end.</summary>
    public Task Introduced => introduced.Task;

    /// <summary>
    /// The peer's signed record, if it takes part in discovery and so agrees to be passed on. Otherwise empty.
    /// </summary>
    public ByteString SharedRecord => Speaks(ProtocolIds.Kademlia)
        && Description?.SignedRecord is { Length: <= PeerRecord.MaxSharedBytes } record
            ? UnsafeByteOperations.UnsafeWrap(record)
            : ByteString.Empty;

    public Task<string> Closed { get; }

    /// <summary>False from the moment at which either side begins to close.</summary>
    public bool IsOpen => Volatile.Read(ref closing) is null && !session.Ended.IsCompleted;

    public bool IsBusyStranger => session.SpentBytes > ConnectionLimits.BusyBytesPerSecond && !context.Book.IsProtected(Peer);

    /// <summary>Whether the peer has listed a protocol in identify.</summary>
    public bool Speaks(string protocol) => Description?.Protocols.Contains(protocol, StringComparer.Ordinal) == true;

    /// <summary>Serves the peer until the connection has ended and its socket is closed.</summary>
    /// <inheritdoc cref="Tick" path="/param"/>
    public async Task Run(int busyStrangers)
    {
        using var ended = new CancellationTokenSource();
        var token = ended.Token;
        Tick(busyStrangers);
        await session.Run(stream => _ = Task.Run(() => Serve(stream, token), CancellationToken.None));
        await ended.CancelAsync();
    }

    /// <summary>To be called every <see cref="YamuxCore.TickInterval"/>. A peer may gain or lose its protection at any time.</summary>
    /// <param name="busyStrangers">The connections that were <see cref="IsBusyStranger"/> at the last tick.</param>
    public void Tick(int busyStrangers)
    {
        if (context.Book.IsProtected(Peer)) session.Tick(context.Limits.ProtectedBytesPerSecond, ConnectionLimits.ProtectedUnreadBytes);
        else session.Tick(context.Limits.StrangerShare(busyStrangers), ConnectionLimits.StrangerUnreadBytes);
        var refused = session.Counts.RefusedStreams;
        if (refused - Interlocked.Exchange(ref penalizedStreams, refused) is > 0 and var times)
            context.Book.Penalize(Peer, Penalty.Minor, $"opened more than {context.Limits.MaxStreams} streams (peers.max-streams)", times);
    }

    public async Task<PeerStream> OpenStream(string protocol, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        var stream = session.Open();
        // A new stream's buffer is empty, so this write does not wait.
        await stream.WriteAsync(MultistreamCore.Proposal(protocol), CancellationToken.None);
        return new Libp2pStream(this, stream, protocol);
    }

    public async Task Close(string reason)
    {
        if (Interlocked.CompareExchange(ref closing, reason, null) is null)
        {
            await SayGoodbye(reason);
            session.End(new SessionEnd(reason));
        }

        await Closed;
    }

    /// <summary>Handles a stream of <see cref="GoodbyeProtocol"/>.</summary>
    public static async Task HearGoodbye(PeerStream stream, CancellationToken cancellation)
    {
        var text = Encoding.UTF8.GetString(await stream.ReadFrame(4 * MaxGoodbyeLength, cancellation));
        var end = new SessionEnd($"the peer said goodbye: {PrintableText.Of(text, MaxGoodbyeLength)}");
        var connection = (Libp2pConnection)stream.Connection;
        connection.hasHeardGoodbye = true;
        connection.session.End(end);
    }

    /// <summary>Closes a connection that has never run, such as the loser of a race.</summary>
    public void Dispose() => secured.Dispose();

    private void CheckIntroduction()
    {
        // The two setters run on different threads, and one of them must see the other's write.
        Interlocked.MemoryBarrier();
        var awaitsHello = !IsActive && Speaks(ProtocolIds.Hello) && context.Handlers.ContainsKey(ProtocolIds.Hello);
        if (Description is not null && !awaitsHello) introduced.TrySetResult();
    }

    private async Task<string> ReasonOfEnd()
    {
        var end = await session.Ended;
        if (end.IsViolation) context.Book.Penalize(Peer, Penalty.Fatal, $"broke the protocol: {end.Reason}");
        // Noted before Closed ends, so that the next dial already prefers another route.
        if (!IsInbound && Volatile.Read(ref closing) is null && !hasHeardGoodbye) context.Routes.NoteBreak(Peer, Address, end.Reason, Age);
        return end.IsViolation ? $"the peer broke the protocol: {end.Reason}" : Volatile.Read(ref closing) ?? end.Reason;
    }

    /// <summary>A VIVIM node hangs up when it has read the reason. Another libp2p node refuses the protocol.</summary>
    private async Task SayGoodbye(string reason)
    {
        try
        {
            using var deadline = new Deadline(GoodbyeLimit, context.Clock);
            await using var stream = await OpenStream(GoodbyeProtocol, deadline.Token);
            await stream.WriteFrame(Encoding.UTF8.GetBytes(PrintableText.Of(reason, MaxGoodbyeLength)), deadline.Token);
            await stream.ReadLength(maxBytes: 0, deadline.Token);
        }
        catch (Exception e) when (e is IOException or MalformedException or OperationCanceledException)
        {
            context.Log.LogTrace("the goodbye to {Peer} has ended with: {Failure}", Peer, e.Message);
        }
    }

    private async Task Serve(YamuxStream stream, CancellationToken ended)
    {
        await using var owned = stream;
        try
        {
            await Hand(stream, await Negotiate(stream, ended), ended);
        }
        catch (Exception e)
        {
            stream.Reset();
            var isExpected = e is IOException or MalformedException or OperationCanceledException;
            context.Log.Log(isExpected ? LogLevel.Trace : LogLevel.Warning, e, "a stream of {Peer} has failed", Peer);
        }
    }

    private async Task<string> Negotiate(YamuxStream stream, CancellationToken ended)
    {
        using var deadline = new Deadline(context.Limits.HandshakeLimit, context.Clock, ended);
        try
        {
            return await Negotiation.Accept(stream, context.Handlers.ContainsKey, deadline.Token);
        }
        catch (OperationCanceledException) when (deadline.HasPassed)
        {
            context.Book.Penalize(Peer, Penalty.Minor, "opened a stream and named no protocol");
            throw;
        }
    }

    private async Task Hand(YamuxStream stream, string protocol, CancellationToken ended)
    {
        if (protocol != GoodbyeProtocol && Volatile.Read(ref closing) is not null)
        {
            // A banned peer must not be served during its goodbye. A reset could hide the goodbye's reason from an honest peer.
            await Closed;
            return;
        }

        var handler = context.Handlers[protocol];
        try
        {
            if (served.AddOrUpdate(protocol, 1, static (_, count) => count + 1) <= handler.MaxPerConnection)
            {
                await handler.Serve(new Libp2pStream(this, stream, proposed: null), ended);
                return;
            }

            stream.Reset();
            context.Book.Penalize(Peer, Penalty.Minor, $"opened more than {handler.MaxPerConnection} streams of {protocol}");
        }
        catch (MalformedException e)
        {
            context.Book.Penalize(Peer, Penalty.Major, $"sent a malformed message on {protocol}: {e.Message}");
            throw;
        }
        finally
        {
            served.AddOrUpdate(protocol, 0, static (_, count) => count - 1);
        }
    }
}
