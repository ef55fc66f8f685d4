using Vivim.Actors.Peers;
using Vivim.Actors.Telemetry;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using PreferenceKind = Vivim.Protocol.V1.PreferenceKind;

namespace Vivim.Social.Feeds;

/// <summary>Tells the other members whose preferences have changed, so that they distrust their copies. Thread-safe.</summary>
internal sealed class PreferenceNotices
{
    private const int MaxOwnerBytes = 256;

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);

    private readonly PeerChannel<Notice> channel;
    private readonly PeerRequests<Notice> requests;
    private readonly Func<IEnumerable<PeerId>> members;

    /// <param name="members">The other members that can be reached now.</param>
    /// <param name="receive">Takes the owner whose preferences another member has changed, and their kind.</param>
    public PreferenceNotices(
        PeerRouter router, Func<IEnumerable<PeerId>> members, Action<string, PreferenceKind> receive, ActivityMeter meter,
        TimeProvider clock)
    {
        this.members = members;
        requests = new PeerRequests<Notice>(meter, clock);
        channel = new PeerChannel<Notice>(router, memberChannel: "preferences", Encode, Decode);
        channel.Listen((member, notice) =>
        {
            if (notice.Owner.Length == 0)
            {
                requests.Complete(member, notice.Id, notice);
                return;
            }

            receive(notice.Owner, notice.Kind);
            channel.Send(member, notice with { Owner = "" });
        });
    }

    /// <summary>Returns when each member has answered, or has been silent for a second.</summary>
    public Task Tell(string owner, PreferenceKind kind) => Task.WhenAll(members().Select(member =>
        requests.Ask(member, id => channel.Send(member, new Notice(id, owner, kind)), AnswerTimeout, CancellationToken.None)));

    private static byte[] Encode(Notice notice) => new CanonicalWriter().U64(notice.Id).Text(notice.Owner).U8((byte)notice.Kind).ToArray();

    private static Notice Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        return new Notice(reader.U64(), reader.Text(MaxOwnerBytes), (PreferenceKind)reader.U8());
    }

    /// <param name="Owner">Empty in an answer.</param>
    private sealed record Notice(ulong Id, string Owner, PreferenceKind Kind);
}
