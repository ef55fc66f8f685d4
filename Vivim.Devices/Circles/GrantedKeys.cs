using Google.Protobuf;
using Vivim.Devices.V1;
using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>
/// Tells a friend's post that was meant for this person from one that was not, also without its key. Otherwise a
/// placeholder would show a blocked friend each post.
/// </summary>
internal static class GrantedKeys
{
    private const int MaxInstallations = 256;

    /// <summary>Follows an entry of a FRIENDS circle. A grant is for the key of its installation's next post.</summary>
    public static void Follow(CircleState state, CircleEntry entry)
    {
        var granted = state.GrantedKeys;
        if (entry.Body.Grant is not null)
        {
            if (granted.Count >= MaxInstallations) granted.Remove(granted.Keys.First());
            granted[entry.Source] = ByteString.Empty;
        }
        else if (granted.TryGetValue(entry.Source, out var keyId) && keyId.IsEmpty)
        {
            granted[entry.Source] = ReadKeyId(entry);
        }
    }

    /// <summary>Whether a post has a granted key. One without its payload counts if its installation has granted any.</summary>
    public static bool Covers(CircleState state, CircleEntry post) =>
        state.GrantedKeys.TryGetValue(post.Source, out var keyId) && (post.LacksPayload || keyId == ReadKeyId(post));

    private static ByteString ReadKeyId(CircleEntry post) =>
        CircleFields.Parse(EntryPayload.Parser, post.Message.Payload.Span).Keyed?.KeyId is { Length: <= 32 } keyId
            ? keyId
            : ByteString.Empty;
}
