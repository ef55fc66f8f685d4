using Google.Protobuf;
using Vivim.Actors.Peers;
using Vivim.Actors.Telemetry;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Peers;
using Vivim.Social.Messaging.Entities;
using Vivim.Social.Messaging.V1;

namespace Vivim.Social.Messaging.Operators;

/// <summary>Requests and their answers on the peer channels <c>circles</c> and <c>appends</c>. Thread-safe.</summary>
internal sealed class PeerCalls
{
    /// <summary>A slice holds a page of entries, or the largest entry.</summary>
    private static readonly PeerLane Lane = new("circles", CircleEntry.MaxBytes + (64 << 10)) { Concurrency = 16 };

    /// <summary>A home repeats its pushes from its tables, but no node stores an entry on its way to the home.</summary>
    private static readonly PeerLane AppendLane = Lane with { Channel = "appends", IsAcknowledged = true };

    private readonly PeerRequests<PeerAnswer> requests;
    private readonly PeerChannel<PeerFrame> channel;
    private readonly PeerChannel<PeerFrame> appends;

    /// <summary>Declares the channels, so it must run by the stage Cluster.</summary>
    public PeerCalls(PeerRouter router, ActivityMeter meter, TimeProvider clock)
    {
        requests = new PeerRequests<PeerAnswer>(meter, clock);
        channel = Declare(Lane);
        appends = Declare(AppendLane);

        PeerChannel<PeerFrame> Declare(PeerLane lane) =>
            new(router, lane, frame => frame.ToByteArray(), bytes => CircleFields.Parse(PeerFrame.Parser, bytes));
    }

    /// <summary>Begins to take frames.</summary>
    /// <param name="answer">Answers a request, or returns null to stay silent.</param>
    /// <param name="notice">Receives what has changed at another member.</param>
    public void Listen(Func<PeerId, PeerRequest, Task<PeerAnswer?>> answer, Action<IReadOnlyList<string>> notice)
    {
        channel.ListenAndHold(Take);
        appends.ListenAndHold((from, frame) => frame.Request?.Append is null
            ? throw new MalformedException("the channel takes only entries to append")
            : Take(from, frame));

        async Task Take(PeerId from, PeerFrame frame)
        {
            if (frame.Changed is { } changed && from.IsMember) notice(changed.Names);
            if (frame.Answer is { } received) requests.Complete(from, frame.Id, received);
            if (frame.Request is { } request && await Answer(answer, from, request) is { } reply)
            {
                channel.Send(from, new PeerFrame { Id = frame.Id, Answer = reply });
            }
        }
    }

    /// <summary>Tells the other members what has changed.</summary>
    public void Announce(IReadOnlyList<string> topics) =>
        channel.Send(PeerId.Members, new PeerFrame { Changed = new Topics { Names = { topics } } });

    public bool IsStranger(PeerId peer) => channel.IsStranger(peer);

    /// <inheritdoc cref="PeerRequests{TAnswer}.Ask"/>
    public Task<PeerAnswer?> Ask(PeerId to, PeerRequest request, TimeSpan timeout, CancellationToken cancellation) =>
        requests.Ask(to, id => channel.Send(to, new PeerFrame { Id = id, Request = request }), timeout, cancellation);

    /// <summary>As <see cref="Ask"/>, for an entry that should reach its home even if the connection breaks.</summary>
    public Task<PeerAnswer?> AskToAppend(PeerId to, PeerRequest request, TimeSpan timeout, CancellationToken cancellation) =>
        requests.Ask(to, id => appends.Send(to, new PeerFrame { Id = id, Request = request }), timeout, cancellation);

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
