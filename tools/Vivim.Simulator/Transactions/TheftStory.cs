using Google.Protobuf;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Simulator.Transactions;

/// <summary>
/// A person adds a device, loses the signing key to a thief, and undoes the theft. Everybody also tries what the rules forbid.
/// </summary>
internal sealed class TheftStory
{
    private const ReceiptCode Ok = ReceiptCode.Ok;

    private readonly Story story = new();
    private readonly SigningKey recovery = Story.KeyOf("recovery"), first = Story.KeyOf("first"), phone = Story.KeyOf("phone");
    private readonly SigningKey thief = Story.KeyOf("thief"), second = Story.KeyOf("second"), other = Story.KeyOf("other");
    private readonly Did ann;
    private readonly Did bob;
    private readonly string deviceName;

    private TheftStory(uint rulesVersion)
    {
        deviceName = rulesVersion < 5 ? "phone" : "device";
        ann = story.Register(first, recovery, first);
        bob = story.Register(other, other);
        UseDevice();
        StealAndUndo();
    }

    /// <summary>Signs the story.</summary>
    public static Story Write(uint rulesVersion) => new TheftStory(rulesVersion).story;

    private static ByteString Consent(SigningKey key, Did identity) =>
        ByteString.CopyFrom(KeyConsent.Sign(key, identity, Traffic.ChainId).Bytes);

    private static IdentityKeys Keys(SigningKey signing, params SigningKey[] rotation) =>
        new(signing.PublicKey, [.. rotation.Select(key => key.PublicKey)]);

    private static V1.TransactionBody Endpoint(string uri) =>
        new() { SetEndpoints = new() { Endpoints = { new ServiceEndpoint("mailbox", uri).ToMessage() } } };

    private void UseDevice()
    {
        story.Add("ann adds her phone", Ok, ann, first, AddDevice(phone));
        story.Add("ann adds bob's key as a device", ReceiptCode.KeyInUse, ann, first, AddDevice(other));
        story.Add("bob adds a key that agreed to sign for ann", ReceiptCode.NoConsent, bob, other, AddDevice(second));
        story.Add("the phone follows", Ok, ann, phone, Follow());
        story.Add("the phone invites", null, ann, phone, new() { Invite = new() { Key = Story.TextOf(thief) } });
        story.Add("the phone sets an endpoint", null, ann, phone, Endpoint("tor:phone"));
        story.Add("the phone signs beyond its last height", null, ann, phone, Follow(Story.Expiry + 1));
        story.Add("bob removes ann's phone", ReceiptCode.DeviceUnknown, bob, other, RemovePhone());
        story.Add("ann removes her phone", Ok, ann, first, RemovePhone());
        story.Add("the removed phone follows", null, ann, phone, Follow());
        story.Add("ann sets an endpoint", Ok, ann, first, Endpoint("tor:ann"));
    }

    private void StealAndUndo()
    {
        var (registered, stolen, undone) = (Keys(first, recovery, first), Keys(thief, thief), Keys(second, recovery, second));
        Operate("bob rotates ann's keys", null, other, 0, registered, thief, stolen);
        Operate("the thief rotates to bob's key", null, first, 0, registered, other, Keys(other, thief));
        Operate("the thief names other keys than ann has", null, first, 0, stolen, thief, stolen);
        Operate("the thief rotates", Ok, first, 0, registered, thief, stolen);
        story.Add("the replaced key follows", null, ann, first, Follow());
        story.Add("the thief adds the phone", Ok, ann, thief, AddDevice(phone));
        Operate("the stolen key undoes its own operation", null, first, 0, registered, second, undone);
        Operate("the recovery key undoes the theft", Ok, recovery, 0, registered, second, undone);
        Operate("the thief follows his undone operation", null, thief, 1, stolen, thief, stolen);
        story.Add("the thief follows", null, ann, thief, Follow());
        story.Add("the thief's device follows", null, ann, phone, Follow());
        story.Add("ann's new key follows", ReceiptCode.AlreadyFollowing, ann, second, Follow());
    }

    private void Operate(
        string what, ReceiptCode? code, SigningKey signer, uint previous, IdentityKeys before, SigningKey signing, IdentityKeys after)
    {
        var operation = new V1.KeyOperation
        {
            Identity = ann.ToString(),
            Previous = previous,
            PreviousKeys = ByteString.CopyFrom(before.Hash.Bytes),
            SigningKey = Story.TextOf(signing),
            RotationKeys = { after.RotationKeys.Select(key => Did.OfKey(key).ToString()) },
            Consent = Consent(signing, ann),
        };
        story.Add(what, code, Did.OfKey(signer.PublicKey), signer, new() { KeyOperation = operation });
    }

    private V1.TransactionBody Follow(ulong expiry = 0) => new() { Follow = new() { Followee = bob.ToString() }, ExpiryHeight = expiry };

    private V1.TransactionBody RemovePhone() => new() { RemoveDevice = new() { Key = Story.TextOf(phone) } };

    private V1.TransactionBody AddDevice(SigningKey key)
    {
        var device = new Device(key.PublicKey, deviceName, "device", [Permission.Follow], LastHeight: Story.Expiry);
        return new() { AddDevice = new() { Device = device.ToMessage(), Consent = Consent(key, ann) } };
    }
}
