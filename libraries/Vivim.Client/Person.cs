using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>
/// Acts for a key and its DID through one client. Each action builds, signs and submits a transaction, then waits for the receipt.
/// Actions may run concurrently: they take their nonces in the order of the calls, and wait for their blocks together.
/// An action queues only behind this object's acknowledged actions. Behind any other pending transaction it fails with NONCE_CONFLICT.
/// So a program that is restarted does not repeat an action that still waits. Does not own the key.
/// </summary>
public sealed partial class Person
{
    /// <summary>The default number of heights, and of slots, until a transaction expires.</summary>
    public const ulong DefaultExpiry = 1_000;

    /// <summary>The code of a receipt whose action was carried out.</summary>
    public const string Succeeded = "OK";

    /// <summary>Caps the work at about an hour on one processor, because a node could ask for any amount.</summary>
    private const uint MaxWorkBits = 32;

    private const int MaxPayments = 3;

    /// <summary>
    /// How long to search with one anchor, which stays valid for at least 50 slots. The search is memoryless, so restarting loses nothing.
    /// </summary>
    private static readonly TimeSpan WorkSlice = TimeSpan.FromSeconds(10);

    private readonly VivimClient client;
    private readonly SigningKey key;
    private readonly ContentClient content;

    /// <summary>The last height at which the key may act, if it is a device with such a limit; else 0.</summary>
    private readonly ulong lastHeight;

    internal Person(VivimClient client, SigningKey key, Did did, ulong lastHeight = 0)
    {
        this.client = client;
        this.key = key;
        content = client.Content(key);
        KeyDid = Did.OfKey(key.PublicKey);
        Did = did;
        this.lastHeight = lastHeight;
    }

    /// <summary>The did:vivim that the key acts for. A successful registration sets it.</summary>
    public Did Did { get; private set; }

    /// <summary>The did:key of the signing key.</summary>
    public Did KeyDid { get; }

    /// <summary>Builds a registration. The signing key is also the weakest rotation key.</summary>
    /// <param name="recoveryKey">A stronger rotation key. Without one, nothing can undo a theft or replace a lost key.</param>
    public static V1.RegisterIdentity Registration(PublicKey key, PublicKey? recoveryKey = null) =>
        RegistrationOf(key, recoveryKey is { } stronger ? [stronger, key] : [key]);

    /// <summary>The did:vivim that a <see cref="Registration"/> creates. Needs no node.</summary>
    public static Did DidOf(PublicKey key, PublicKey? recoveryKey = null) =>
        Did.OfRegistration(Registration(key, recoveryKey).ToByteArray());

    /// <summary>
    /// Registers an identity and waits for the receipt. If the chain charges for registration, pays with the key's invitation or else
    /// with a proof of work. Repeats the work if the price has risen in the meantime.
    /// </summary>
    /// <param name="recoveryKey">See <see cref="Registration"/>.</param>
    /// <exception cref="VivimException">The node refused the transaction, or it failed with a code such as IDENTITY_EXISTS.</exception>
    public Task<V1.TransactionReceipt> RegisterAsync(PublicKey? recoveryKey = null, CancellationToken cancellationToken = default) =>
        RegisterAsync(Registration(key.PublicKey, recoveryKey), cancellationToken);

    /// <summary>As <see cref="RegisterAsync(PublicKey?, CancellationToken)"/>, with rotation keys of the caller's choice.</summary>
    /// <param name="rotationKeys">1 to 5 different keys, strongest first. The signing key need not be among them.</param>
    public Task<V1.TransactionReceipt> RegisterWithAsync(
        IEnumerable<PublicKey> rotationKeys, CancellationToken cancellationToken = default) =>
        RegisterAsync(RegistrationOf(key.PublicKey, rotationKeys), cancellationToken);

    /// <summary>Lets a new did:key register without work, and waits for the receipt.</summary>
    /// <param name="asValidator">
    /// Whether to spend an invitation that this key holds as a validator, instead of one that its identity holds.
    /// </param>
    /// <exception cref="VivimException">The node refused the transaction, or it failed with NO_INVITATION_LEFT or KEY_NOT_NEW.</exception>
    public Task<V1.TransactionReceipt> InviteAsync(Did invited, bool asValidator = false, CancellationToken cancellationToken = default) =>
        ExecuteNextAsync(asValidator ? KeyDid : Did, new() { Invite = new() { Key = invited.ToString() } }, cancellationToken);

    /// <summary>As an authority, agrees to activate the next rules-version at a height, and waits for the receipt.</summary>
    /// <exception cref="VivimException">
    /// The node refused the transaction (e.g. NOT_AN_AUTHORITY), or it failed with ACTIVATION_IMPOSSIBLE.
    /// </exception>
    public Task<V1.TransactionReceipt> ActivateRulesAsync(uint version, ulong height, CancellationToken cancellationToken = default) =>
        ExecuteNextAsync(KeyDid, new() { ActivateRules = new() { Version = version, Height = height } }, cancellationToken);

    /// <summary>
    /// As an authority, proposes a new voting power for a validator, and waits for the receipt. The receipt's transaction id identifies the
    /// proposal. Proposing counts as an approval.
    /// </summary>
    /// <param name="validator">The validator's did:key.</param>
    /// <param name="power">The new voting power. 0 removes the validator.</param>
    /// <exception cref="VivimException">
    /// The node refused the transaction (e.g. NOT_AN_AUTHORITY), or it failed with CHANGE_IMPOSSIBLE.
    /// </exception>
    public Task<V1.TransactionReceipt> ProposeValidatorChangeAsync(
        Did validator, ulong power, CancellationToken cancellationToken = default) =>
        ExecuteNextAsync(
            KeyDid,
            new V1.TransactionBody
            {
                ProposeValidatorChange = new V1.ProposeValidatorChange { Validator = validator.ToString(), Power = power },
            },
            cancellationToken);

    /// <summary>As an authority, approves the proposal of another authority, named by its did:key, and waits for the receipt.</summary>
    /// <exception cref="VivimException">
    /// The node refused the transaction (e.g. NOT_AN_AUTHORITY), or it failed with e.g. PROPOSAL_UNKNOWN.
    /// </exception>
    public Task<V1.TransactionReceipt> ApproveValidatorChangeAsync(
        Did proposer, Hash256 proposalId, CancellationToken cancellationToken = default) =>
        ExecuteNextAsync(
            KeyDid,
            new V1.TransactionBody
            {
                ApproveValidatorChange =
                new V1.ApproveValidatorChange { Proposer = proposer.ToString(), ProposalId = ByteString.CopyFrom(proposalId.Bytes) }
            },
            cancellationToken);

    /// <summary>Follows a did:vivim and waits for the receipt.</summary>
    /// <exception cref="VivimException">The node refused the transaction, or it failed with a code such as ALREADY_FOLLOWING.</exception>
    public Task<V1.TransactionReceipt> FollowAsync(Did followee, CancellationToken cancellationToken = default) =>
        ExecuteNextAsync(Did, new V1.TransactionBody { Follow = new V1.Follow { Followee = followee.ToString() } }, cancellationToken);

    /// <summary>Unfollows a did:vivim and waits for the receipt.</summary>
    /// <exception cref="VivimException">The node refused the transaction, or it failed with a code such as NOT_FOLLOWING.</exception>
    public Task<V1.TransactionReceipt> UnfollowAsync(Did followee, CancellationToken cancellationToken = default) =>
        ExecuteNextAsync(Did, new V1.TransactionBody { Unfollow = new V1.Unfollow { Followee = followee.ToString() } }, cancellationToken);

    private static V1.RegisterIdentity RegistrationOf(PublicKey key, IEnumerable<PublicKey> rotationKeys) =>
        new() { SigningKey = TextOf(key), RotationKeys = { rotationKeys.Select(TextOf) } };

    private async Task<V1.TransactionReceipt> RegisterAsync(V1.RegisterIdentity registration, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var receipt = await ExecuteAsync(KeyDid, PayAsync, cancellationToken).ConfigureAwait(false);
                Did = Did.OfRegistration(registration.ToByteArray());
                return receipt;
            }
            catch (VivimException e) when (e.Reason == ErrorReason.RegistrationUnpaid.Name && attempt < MaxPayments)
            {
                // Other registrations got in first, so pay again.
            }
        }

        async Task<V1.TransactionBody> PayAsync(ulong nonce)
        {
            while (true)
            {
                if (await TryPayAsync(registration, nonce, cancellationToken).ConfigureAwait(false) is { } body)
                    return body;
            }
        }
    }

    /// <returns>Null if the search found no proof of work within one time slice.</returns>
    private async Task<V1.TransactionBody?> TryPayAsync(V1.RegisterIdentity registration, ulong nonce, CancellationToken cancellationToken)
    {
        var status = await client.GetStatusAsync(cancellationToken).ConfigureAwait(false);
        if (status.WorkBits == 0) return new() { RegisterIdentity = registration };
        var paid = new V1.PaidRegistration { Registration = registration };
        var isInvited = nonce == 0
            && (await client.GetAccountAsync(KeyDid, cancellationToken).ConfigureAwait(false)).InvitedBy.Length > 0;
        if (isInvited)
            return new() { PaidRegistration = paid };
        if (status.WorkBits > MaxWorkBits)
        {
            var price = $"the chain asks for work of {status.WorkBits} bits now";
            throw new VivimException(ErrorReason.RegistrationUnpaid.Name, $"{price}: get an invitation, or wait for its next window");
        }

        var anchor = Hash256.FromHex(status.WorkAnchor);
        using var slice = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        slice.CancelAfter(WorkSlice);
        var first = new RegistrationWork(anchor, (ulong)Random.Shared.NextInt64());
        var did = Did.OfRegistration(registration.ToByteArray());
        var search = Task.Run(() => first.CountOn(did, nonce, status.WorkBits, slice.Token), cancellationToken);
        if (await search.ConfigureAwait(false) is not { } work) return null;
        (paid.Anchor, paid.Counter) = (ByteString.CopyFrom(anchor.Bytes), work.Counter);
        return new() { PaidRegistration = paid };
    }

    private static string TextOf(PublicKey key) => Did.OfKey(key).ToString();

    private static string WhyFailed(V1.TransactionReceipt receipt) => receipt.Code switch
    {
        "IDENTITY_EXISTS" or "KEY_IN_USE" => "that key signs for an identity already; make another key",
        "FOLLOWEE_UNKNOWN" => "the person to follow is not registered; they register first",
        "SELF_FOLLOW" => "nobody follows themselves; name somebody else",
        "ALREADY_FOLLOWING" => "you follow this person already; there is nothing left to do",
        "NOT_FOLLOWING" => "you do not follow this person; there is nothing to undo",
        "CHANGE_IMPOSSIBLE" =>
            "the validators cannot be changed so: it is so already, nobody would be left, or there would be too many or too much power",
        "PROPOSAL_UNKNOWN" => "there is no such proposal, or it is no longer open; see: vivim validators list, or vivim gov list",
        "ALREADY_APPROVED" => "you have approved this proposal already; there is nothing left to do",
        "ACTIVATION_IMPOSSIBLE" => "only the next rules-version can be activated, at least 2 heights after this vote; see: vivim status",
        "NO_INVITATION_LEFT" => "you have no invitation left: a person earns one in 100,000 slots, a validator 100 in each window",
        "KEY_NOT_NEW" => "that key is invited already, or has been used; it needs no invitation",
        "KEYS_CHANGED" => "the identity's keys changed earlier in the same block; see: vivim id history",
        "UNDO_TOO_LATE" => "the undo window closed just before this block",
        "TOO_MANY_DEVICES" => $"an identity has at most {Device.MaxCount} devices; remove one first",
        "NO_CONSENT" => "the other key has agreed for another identity or chain, or not at all; make the request again",
        "DEVICE_UNKNOWN" => "that key is not one of your devices; see: vivim device list",
        "POST_UNKNOWN" => "the chain has no such post; check its id",
        "POST_DELETED" => "that post is deleted",
        "NOT_THE_AUTHOR" => "that is somebody else's; only its author may do this",
        "TOO_MANY_EDITS" => "a post has at most 100 revisions; write a new post",
        "PERSON_UNKNOWN" => "that person is not registered, or is yourself",
        "ALREADY_REACTED" => "you have reacted to that post already; take that reaction back first",
        "NOT_REACTED" => "you have no reaction to that post",
        "ALREADY_REQUESTED" => "one of you has asked already; see: vivim friend show",
        "NO_REQUEST" => "that person has no open request to you",
        "NOT_FRIENDS" => "you are not friends, and you have no open request",
        "TARGET_UNKNOWN" => "the chain has no such post or person",
        "ALREADY_LABELED" => "you have put that label there already",
        "LABEL_UNKNOWN" => "that labeler has no such label there; see: vivim why",
        "ALREADY_APPEALED" => "you have appealed that label already",
        "REPLIES_LIMITED" => "the author of that thread has limited who can reply",
        "NOT_FIRST_POST" => "that is a reply; name the first post of your thread",
        "NOT_IN_OWN_THREAD" => "you can hide only other people's replies, in a thread that you have begun",
        "ALREADY_HIDDEN" => "you have hidden that reply already",
        "NOT_HIDDEN" => "that reply is not hidden",
        "PERSON_DELETED" => "that person has deleted their account",
        "ALREADY_REPOSTED" => "you have reposted that post already",
        "POST_IS_REPOST" => "that is a repost, which you can only delete",
        "BLOCKED" => "you are blocked by that person, or by the author of that post or thread",
        "ALREADY_BLOCKED" => "you block that person publicly already",
        "NOT_BLOCKED" => "you have no public block of that person",
        _ => WhyGovernanceFailed(receipt),
    };

    private static string WhyGovernanceFailed(V1.TransactionReceipt receipt) => receipt.Code switch
    {
        "ALREADY_ALLOCATED" => "the chain has tokens already; see: vivim gov params",
        "DEPOSIT_TOO_LOW" => "the deposit is too low, and it doubles with every 8 open proposals; see: vivim gov params",
        "TOO_MANY_PROPOSALS" => "a proposer has at most 4 open proposals, and the chain 64; wait until one has ended",
        "VOTING_OVER" => "the voting on that proposal has ended",
        "NOT_AN_ELECTOR" => "only those vote who were validators when it was proposed, or the persons that they appoint",
        "TOO_EARLY" => "its voting or its timelock has not ended yet; see: vivim gov show",
        "PROPOSAL_ENDED" => "that proposal has ended, and nothing runs twice; see: vivim gov show",
        "PARAMETERS_CONFLICT" =>
            "that value does not fit the other parameters or a scheduled change: blockIntervalMs is at most "
            + "emptyBlockIntervalMs, expeditedVotingMs at most votingMs, vetoPpm at most thresholdPpm, "
            + "powerUnit at most minSelfStake, and minDeposit at most the tokens outside the treasury",
        "TREASURY_LIMIT" => "that is more than the treasury may spend in 30 days; see: vivim gov params",
        "UPGRADE_IMPOSSIBLE" => "only the next rules-version can be activated; see: vivim status",
        "SCHEDULE_IMPOSSIBLE" => "the height is more than 1,000 epochs ahead, or 64 changes are scheduled already",
        _ => WhyStakeFailed(receipt.Code) ?? WhyClaimFailed(receipt.Code)
            ?? $"transaction {receipt.TransactionId} is in block {receipt.Height}, but failed with {receipt.Code}",
    };
}
