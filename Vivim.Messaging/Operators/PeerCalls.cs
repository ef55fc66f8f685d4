using Google.Protobuf;
using Vivim.Actors.Peers;
using Vivim.Actors.Telemetry;
using Vivim.Messaging.Entities;
using Vivim.Messaging.V1;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Peers;

namespace Vivim.Messaging.Operators;

/// <summary>Requests and their answers on the peer channel <c>circles</c>. Thread-safe.</summary>
internal sealed class PeerCalls
{
    /// <summary>A slice holds a page of entries, or the largest entry.</summary>
    private static readonly PeerLane Lane = new("circles", CircleEntry.MaxBytes + (64 << 10)) { Concurrency = 16 };

    private readonly PeerRequests<PeerAnswer> requests;
    private readonly PeerChannel<PeerFrame> channel;

    /// <summary>Declares the channel, so it must run by the stage Cluster.</summary>
    public PeerCalls(PeerRouter router, ActivityMeter meter, TimeProvider clock)
    {
        requests = new PeerRequests<PeerAnswer>(meter, clock);
        channel = new PeerChannel<PeerFrame>(
            router, Lane, frame => frame.ToByteArray(), bytes => CircleFields.Parse(PeerFrame.Parser, bytes));
    }

    /// <summary>Begins to take frames.</summary>
    /// <param name="answer">Answers a request, or returns null to stay silent.</param>
    /// <param name="notice">Receives what has changed at another member.</param>
    public void Listen(Func<PeerId, PeerRequest, Task<PeerAnswer?>> answer, Action<IReadOnlyList<string>> notice) =>
        channel.ListenAndHold(async (from, frame) =>
        {
            if (frame.Changed is { } changed && from.IsMember) notice(changed.Names);
            if (frame.Answer is { } received) requests.Complete(from, frame.Id, received);
            if (frame.Request is { } request && await Answer(answer, from, request) is { } reply)
            {
                channel.Send(from, new PeerFrame { Id = frame.Id, Answer = reply });
            }
        });

    /// <summary>Tells the other members what has changed.</summary>
    public void Announce(IReadOnlyList<string> topics) =>
        channel.Send(PeerId.Members, new PeerFrame { Changed = new Topics { Names = { topics } } });

    public bool IsStranger(PeerId peer) => channel.IsStranger(peer);

    /// <inheritdoc cref="PeerRequests{TAnswer}.Ask"/>
    public Task<PeerAnswer?> Ask(PeerId to, PeerRequest request, TimeSpan timeout, CancellationToken cancellation) =>
        requests.Ask(to, id => channel.Send(to, new PeerFrame { Id = id, Request = request }), timeout, cancellation);

    private static async Task<PeerAnswer?> Answer(
        Func<PeerId, PeerRequest, Task<PeerAnswer?>> answer, PeerId from, PeerRequest request)
    {
        try
        {
            return await answer(from, request);
        }
        catch (CallRefusedException refusal)
        {
            return new PeerAnswer { Refusal = refusal.ToRefusal() };
        }
    }
}
