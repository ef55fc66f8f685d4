using Vivim.Protocol.Encoding;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Protocol.State;

/// <summary>Whether a friend request still counts. The chain's rules ask this, and so do the operators that hold requests.</summary>
/// <remarks>
/// A consent counts once, although the state does not list the used ones. It is older than the block that accepts it.
/// While the friendship lasts, nothing can be accepted. Its end records its height, which voids every older consent
/// of the two, in either direction.
/// </remarks>
public static class ConsentCore
{
    /// <summary>The state keys that <see cref="Judge"/> reads, in the order in which it takes their values.</summary>
    public static byte[][] ListKeys(FriendshipConsent consent) =>
    [
        StateKey.Identity(consent.Requester),
        StateKey.Identity(consent.Addressee),
        SocialKey.Deletion(consent.Requester),
        SocialKey.Deletion(consent.Addressee),
        StateKey.Devices(consent.Requester),
        SocialKey.Friendship(consent.Requester, consent.Addressee),
        SocialKey.FriendshipEnd(consent.Requester, consent.Addressee),
    ];

    /// <summary>What accepting a consent in a block would give, if its signature is right.</summary>
    /// <param name="values">Those of <see cref="ListKeys"/>.</param>
    public static ReceiptCode Judge(FriendshipConsent consent, byte[]?[] values, ulong height, long timeMs)
    {
        if (values is not [{ } requester, not null, var requesterDeletion, var addresseeDeletion, var devices, var friendship, var end]
            || consent.Requester == consent.Addressee)
        {
            return ReceiptCode.PersonUnknown;
        }

        if ((requesterDeletion ?? addresseeDeletion) is not null) return ReceiptCode.PersonDeleted;
        if (friendship is not null && FriendshipRecord.FromBytes(friendship).IsAccepted) return ReceiptCode.AlreadyRequested;

        var endHeight = end is null ? 0 : new CanonicalReader(end).U64();
        var isCurrent = consent.Height >= endHeight && consent.Height < height && timeMs <= consent.ExpiresMs;
        var maySign = IdentityRecord.FromBytes(requester).SigningKey == consent.Key
            || Device.FromState(devices).Any(device =>
                device.Key == consent.Key && device.Permissions.Contains(Permission.Friend) && device.IsValidAt(height, timeMs));
        return isCurrent && maySign ? ReceiptCode.Ok : ReceiptCode.NoRequest;
    }
}
