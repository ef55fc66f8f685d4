using Google.Protobuf;
using Vivim.Actors.Peers;
using Vivim.Actors.Telemetry;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using PeerId = Vivim.Protocol.Peers.PeerId;

namespace Vivim.Social.Replicas.Graph;

/// <summary>Requests and their answers on the peer channel <c>graph</c>. Thread-safe.</summary>
internal sealed class GraphLane
{
    /// <summary>The largest message is a proof of 100 follows, with the changes of the validators.</summary>
    private static readonly PeerLane Lane = new("graph", 2 << 20) { MessagesPerSecond = 50, Concurrency = 4 };

    /// <summary>A peer may first have to read all its follows.</summary>
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(30);

    private readonly PeerRequests<SyncFrame> requests;
    private readonly PeerChannel<SyncFrame> channel;
    private int strangersServed;

    /// <summary>Declares the channel, so it must run by the stage Cluster.</summary>
    public GraphLane(PeerRouter router, ActivityMeter meter, TimeProvider clock)
    {
        requests = new PeerRequests<SyncFrame>(meter, clock);
        channel = new PeerChannel<SyncFrame>(
            router, Lane, frame => frame.ToByteArray(), bytes => CircleFields.Parse(SyncFrame.Parser, bytes));
    }

    /// <summary>Begins to take frames.</summary>
    /// <param name="answer">Answers a request, or throws <see cref="CallRefusedException"/>.</param>
    public void Listen(Func<PeerId, SyncFrame, Task<SyncFrame>> answer) => channel.ListenAndHold(async (from, frame) =>
    {
        if (frame.Request is null)
        {
            requests.Complete(from, frame.Id, frame);
            return;
        }

        SyncFrame reply;
        try
        {
            reply = await (IsStranger(from) ? AnswerStranger(() => answer(from, frame)) : answer(from, frame));
        }
        catch (CallRefusedException refusal)
        {
            reply = new SyncFrame { Refusal = refusal.Reason.Name };
        }

        reply.Id = frame.Id;
        channel.Send(from, reply);
    });

    /// <exception cref="CallRefusedException">The peer's reason, or SYNC_UNFINISHED if it stays silent.</exception>
    public Task<SyncPacket> Ask(PeerId peer, SyncPacket request, CancellationToken cancellation) =>
        Ask(peer, new SyncFrame { Request = request }, frame => frame.Answer, AnswerTimeout, cancellation);

    /// <summary>Asks for the proof of a device, and fails as the other overload does.</summary>
    public Task<GetDeviceProofResponse> Ask(
        PeerId peer, GetDeviceProofRequest request, TimeSpan timeout, CancellationToken cancellation) =>
        Ask(peer, new() { Request = new(), DeviceRequest = request }, frame => frame.DeviceAnswer, timeout, cancellation);

    public bool IsStranger(PeerId peer) => channel.IsStranger(peer);

    public void Penalize(PeerId peer, string reason) => channel.Penalize(peer, Penalty.Major, reason);

    private async Task<T> Ask<T>(
        PeerId peer, SyncFrame request, Func<SyncFrame, T?> answerOf, TimeSpan timeout, CancellationToken cancellation)
        where T : class
    {
        var frame = await requests.Ask(peer, id => channel.Send(peer, new(request) { Id = id }), timeout, cancellation)
            ?? throw ErrorReason.SyncUnfinished.Because("the peer does not answer");
        if (answerOf(frame) is { } answer) return answer;
        throw ErrorReason.All.GetValueOrDefault(frame.Refusal, ErrorReason.SyncUnsupported).Because("the peer has refused");
    }

    /// <summary>Anybody can make strangers, so all of them together get one request at a time.</summary>
    private async Task<SyncFrame> AnswerStranger(Func<Task<SyncFrame>> answer)
    {
        try
        {
            if (Interlocked.Increment(ref strangersServed) > 1) throw ErrorReason.NotReady.Because();
            return await answer();
        }
        finally
        {
            Interlocked.Decrement(ref strangersServed);
        }
    }
}
