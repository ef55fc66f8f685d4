using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;

namespace Vivim.Social.Messaging.Calls;

/// <summary>What the next entry of a circle must name.</summary>
public sealed record CircleHead(Roster Roster, ulong Epoch);

/// <summary>Circles as another part uses them. It must check by itself what a person may know.</summary>
public interface IMessaging
{
    /// <summary>What the operator lets its people send. Do not change it.</summary>
    ChatMessageOptions Options { get; }

    /// <summary>Returns this cluster's name as a home.</summary>
    Task<string> GetHome(CancellationToken cancellation);

    /// <summary>Returns null if this cluster has no such log.</summary>
    Task<CircleHead?> FindCircle(string circle, CancellationToken cancellation);

    /// <summary>Lists the circles that concern a person, also those that the person has left.</summary>
    Task<List<Roster>> ListRosters(Did person, CancellationToken cancellation);

    /// <summary>Wakes the streams of a person's mailbox in the whole cluster, since their devices have something to fetch.</summary>
    void SignalMailbox(Did person);

    /// <inheritdoc cref="NodeMessaging.GetPublicCircle"/>
    Task<PublicCircle> GetPublicCircle(GetPublicCircleRequest request, CancellationToken cancellation);

    /// <inheritdoc cref="NodeMessaging.ListKeyPackages"/>
    Task<ListKeyPackagesResponse> ListKeyPackages(string origin, ListKeyPackagesRequest request, CancellationToken cancellation);

    /// <inheritdoc cref="NodeMessaging.AppendEntry"/>
    Task<AppendEntryResponse> AppendEntry(Reader caller, AppendEntryRequest request, CancellationToken cancellation);
}
