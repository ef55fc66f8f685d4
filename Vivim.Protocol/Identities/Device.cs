using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Identities;

/// <summary>What a device may do. No permission lets a device change keys, devices or endpoints.</summary>
public enum Permission
{
    /// <summary>Follow and unfollow.</summary>
    Follow = 1,

    /// <summary>Spend the person's invitations.</summary>
    Invite = 2,

    /// <summary>Call a node with a token, as the person.</summary>
    Token = 3,

    /// <summary>Post, edit, delete and set the profile.</summary>
    Post = 4,

    /// <summary>React, and take reactions back.</summary>
    React = 5,

    /// <summary>Request, accept, decline and end friendships.</summary>
    Friend = 6,

    /// <summary>Anchor batches.</summary>
    Anchor = 7,

    /// <summary>Label, unlabel, report and appeal.</summary>
    Moderate = 8,
}

/// <summary>A key that acts for an identity within limits (docs/spec/keys.md).</summary>
/// <param name="Purpose">What holds the key, such as "agent". The rules do not interpret it.</param>
/// <param name="Permissions">At least one, ascending.</param>
/// <param name="LastHeight">The last height at which the device may act, or 0 for no limit.</param>
public sealed record Device(PublicKey Key, string Name, string Purpose, IReadOnlyList<Permission> Permissions, ulong LastHeight)
{
    /// <summary>The most devices of one identity. A device that has ended counts until it is removed.</summary>
    public const int MaxCount = 16;

    /// <summary>The maximum length of a name or a purpose, in characters.</summary>
    public const int MaxNameLength = 32;

    /// <summary>Describes a valid private name, for error messages.</summary>
    public const string PrivateNameForm = "one line of 1 to 64 characters";

    private const int MaxPrivateNameLength = 64;

    /// <summary>Whether a person can call a device so. Only their operator learns that name.</summary>
    public static bool IsPrivateName(string name) =>
        !string.IsNullOrWhiteSpace(name) && name.EnumerateRunes().Count() <= MaxPrivateNameLength && !name.Any(char.IsControl);

    /// <summary>The purpose of a device that an AI uses. Readers see that beside each post that it signs.</summary>
    public const string AgentPurpose = "agent";

    /// <summary>
    /// The purpose of a device that reads and sends the person's private messages (docs/spec/messages.md).
    /// </summary>
    public const string MessagesPurpose = "messages";

    /// <summary>Both <see cref="AgentPurpose"/> and <see cref="MessagesPurpose"/>.</summary>
    public const string AgentMessagesPurpose = "agent-messages";

    /// <summary>The latest <see cref="EndMs"/>, in the year 9999.</summary>
    public const long MaxEndMs = 253_402_300_799_999;

    /// <summary>The state has one number for both kinds of end, so that clients of 0.2.0 can read it. A time lies above this.</summary>
    private const ulong TimeBase = 1UL << 63;

    private const int MinSize = PublicKey.Size + 3 + 3 + 2 + 8;

    /// <summary>When its rights end, in milliseconds since 1970 (UTC), or 0. A device has this or a last height.</summary>
    public long EndMs { get; init; }

    /// <summary>Whether its last height is so large that the state would hold it as a time.</summary>
    public bool HasTimeAsHeight => IsTime(LastHeight);

    /// <summary>Whether an AI uses the device.</summary>
    public bool IsAgent => Purpose is AgentPurpose or AgentMessagesPurpose;

    /// <summary>Whether the device takes part in private messages. No permission implies that.</summary>
    public bool UsesMessages => Purpose is MessagesPurpose or AgentMessagesPurpose;

    /// <summary>The name that the chain gets. What a person calls a device may say much about them, so it is private.</summary>
    public string PublicName => IsAgent ? AgentPurpose : "device";

    /// <summary>Why no identity can have this device, or null.</summary>
    public string? Problem =>
        !ChosenName.IsValid(Name, MaxNameLength) || !ChosenName.IsValid(Purpose, MaxNameLength)
            ? $"a device's name and purpose have {ChosenName.FormOf(MaxNameLength)}"
        : Permissions.Count == 0 || !Permissions.SequenceEqual(Enum.GetValues<Permission>().Where(Permissions.Contains))
            ? "a device has at least one known permission, in ascending order and none twice"
        : EndMs is < 0 or > MaxEndMs ? "a device's end is a time from 1970 to 9999, in milliseconds"
        : EndMs > 0 && LastHeight > 0 ? "a device has an end or a last height, and not both"
        : null;

    /// <summary>Whether the device may still act at a height and a time.</summary>
    public bool IsValidAt(ulong height, long timeMs) => (LastHeight == 0 || height <= LastHeight) && (EndMs == 0 || timeMs < EndMs);

    /// <summary>The protobuf form, with the key as a did:key.</summary>
    public V1.DeviceEntry ToMessage() => new()
    {
        Key = Did.OfKey(Key).ToString(),
        Name = Name,
        Purpose = Purpose,
        Permissions = { Permissions.Select(permission => (V1.DevicePermission)permission) },
        LastHeight = LastHeight,
        EndMs = EndMs,
    };

    /// <summary>The state value of an identity's devices. Null if there is none.</summary>
    public static byte[]? ToState(IReadOnlyList<Device> devices)
    {
        if (devices.Count == 0) return null;
        var writer = new CanonicalWriter().U32((uint)devices.Count);
        foreach (var device in devices)
        {
            writer.Raw(device.Key.Bytes).Text(device.Name).Text(device.Purpose).U8((byte)device.Permissions.Count);
            foreach (var permission in device.Permissions) writer.U8((byte)permission);
            writer.U64(device.EndMs > 0 ? TimeBase + (ulong)device.EndMs : device.LastHeight);
        }

        return writer.ToArray();
    }

    /// <summary>Reads what <see cref="ToState"/> wrote.</summary>
    /// <exception cref="MalformedException">The input is not a list of devices.</exception>
    public static IReadOnlyList<Device> FromState(byte[]? value)
    {
        if (value is null) return [];
        var reader = new CanonicalReader(value);
        var devices = new Device[reader.Count(MaxCount, MinSize)];
        for (var i = 0; i < devices.Length; i++)
        {
            var (key, name, purpose) = (new PublicKey(reader.Raw(PublicKey.Size)), reader.Text(MaxNameLength), reader.Text(MaxNameLength));
            var permissions = Array.ConvertAll(reader.Raw(reader.U8()).ToArray(), number => (Permission)number);
            var end = reader.U64();
            devices[i] = IsTime(end)
                ? new Device(key, name, purpose, permissions, LastHeight: 0) { EndMs = (long)(end - TimeBase) }
                : new Device(key, name, purpose, permissions, end);
            if (devices[i].Problem is { } problem) throw new MalformedException(problem);
        }

        reader.End();
        return devices.Length > 0 ? devices : throw new MalformedException("an empty list of devices");
    }

    private static bool IsTime(ulong end) => end is > TimeBase and <= TimeBase + MaxEndMs;
}
