namespace Vivim.Simulator.Mutants;

/// <summary>Programs that skip one check of an action. The stories must catch each.</summary>
internal static class ActionMutants
{
    private const string Signers = "SenderState";
    private const string Keys = "Actions/KeyOperationRule";

    public static readonly IReadOnlyList<Mutant> All =
    [
        Skip("device-does-anything", "a device needs no permission", Signers, "!device.Permissions.Contains(permission)"),
        Change("device-never-ends", "a device has no last height", Signers, "device.IsValidAt(transaction.ExpiryHeight, TimeMs)", "true"),
        Change(
            "device-as-signing-key", "a device may send what only the signing key may", Signers,
            "return \"only the signing key may do this, and no device\";", "return null;"),
        Skip(
            "device-key-shared", "another person's key can be a device", "Actions/AddDeviceRule",
            "state.Get(StateKey.SigningKey(device.Key)) is not null"),
        Skip(
            "device-without-consent", "any key can be claimed as a device", "Actions/AddDeviceRule",
            "!KeyConsent.Verifies(action.Consent, device.Key, person, transaction.ChainId)"),
        Change("removes-any-device", "anybody removes a device", "Actions/RemoveDeviceRule", "action.Key) == 0", "action.Key) < 0"),
        Change("anybody-rotates", "any key rotates", Keys, "(previous.Keys.RankOf(signer) is",
            "(((int?)(previous.Keys.RankOf(signer) ?? 0)) is"),
        Skip("rotates-to-used-key", "another person's key can be the signing key", Keys, "IsInUse(operation, state)"),
        Skip("previous-keys-unchecked", "an operation may name any keys", Keys, "previous.Keys.Hash != operation.PreviousKeys"),
        Change("equal-key-undoes", "a key undoes its own operation", Keys, "rank >= first.SignerRank", "rank > first.SignerRank"),
        Skip("follows-undone", "an undone operation can be followed", Keys, "previous.UndoneBy > 0"),
        Change("devices-outlast-undo", "a thief's device stays", Keys, "state.Set(StateKey.Devices(identity), null);", ""),
        Skip("mentions-nobody", "a post mentions anybody", "Actions/SocialState",
            "!mentions.All(mention => state.IsRegistered(mention))"),
        Change(
            "quotes-deleted", "a post quotes a deleted post", "Actions/PostRule", "quoted is not { IsDeleted: false }", "quoted is null"),
        Skip("edits-any-post", "anybody edits a post", "Actions/EditPostRule", "post.Author != transaction.Sender"),
        Skip("deletes-any-post", "anybody deletes a post", "Actions/DeletePostRule", "post.Author != transaction.Sender"),
        Skip("reacts-twice", "a person reacts twice", "Actions/ReactRule", "block.State.Get(key) is not null"),
        Change("reaction-stays", "a reaction cannot be taken back", "Actions/UnreactRule", "block.State.Set(key, null);", ""),
        Change("accepts-own-request", "a requester accepts", "Actions/BefriendRule", "consent.Addressee != transaction.Sender", "false"),
        Skip("labels-twice", "a label replaces itself, and its appeal", "Actions/LabelRule", "block.State.Get(key) is not null"),
        Skip("unlabels-anything", "anybody negates a label", "Actions/UnlabelRule", "block.State.Get(key) is null"),
        Change("reports-nothing", "a report needs no target", "Actions/ReportRule", "ReceiptCode.TargetUnknown", "ReceiptCode.Ok"),
        Skip("appeals-for-others", "anybody appeals", "Actions/AppealRule", "owner != transaction.Sender"),
    ];

    private static Mutant Skip(string name, string breaks, string file, string check) => Change(name, breaks, file, check, "false");

    private static Mutant Change(string name, string breaks, string file, string original, string replacement) =>
        new(name, breaks, new Edit($"libraries/Vivim.Ledger/Execution/{file}.cs", original, replacement));
}
