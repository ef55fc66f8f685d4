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
    private const int MaxKeyIdBytes = 32;

    /// <summary>
    /// Follows an entry of a FRIENDS circle. A grant written by 0.1 names no key, and is for that of its next post.
    /// </summary>
    public static void Follow(CircleState state, CircleEntry entry)
    {
        var granted = state.GrantedKeys;
        var isKnown = granted.TryGetValue(entry.Source, out var keyId);
        if (entry.Body.Grant is null && keyId is not { IsEmpty: true }) return;
        if (!isKnown && granted.Count >= MaxInstallations) granted.Remove(granted.Keys.First());
        granted[entry.Source] = ReadKeyId(entry);
    }

    /// <summary>Whether a post has a granted key. One that names none counts if its installation has granted any.</summary>
    public static bool Covers(CircleState state, CircleEntry post)
    {
        if (!state.GrantedKeys.TryGetValue(post.Source, out var granted)) return false;
        var keyId = ReadKeyId(post);
        return keyId.IsEmpty || keyId == granted;
    }

    private static ByteString ReadKeyId(CircleEntry entry)
    {
        var keyId = entry.Body.AudienceKeyId.IsEmpty
            ? CircleFields.Parse(EntryPayload.Parser, entry.Message.Payload.Span).Keyed?.KeyId
            : entry.Body.AudienceKeyId;
        return keyId is { Length: <= MaxKeyIdBytes } ? keyId : ByteString.Empty;
    }
}
