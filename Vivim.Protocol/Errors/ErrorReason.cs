using System.Runtime.CompilerServices;
using Grpc.Core;

namespace Vivim.Protocol.Errors;

/// <summary>Why a call fails. This is the table of all reasons; the tables of docs/reference/errors.md are generated from it.</summary>
/// <param name="Name">The name that callers receive in google.rpc.ErrorInfo, e.g. NONCE_STALE.</param>
/// <param name="Remedy">What the caller can do.</param>
public sealed record ErrorReason(string Name, StatusCode Code, string Remedy)
{
    // This field must be initialised first, because each row adds itself to it.
    private static readonly Dictionary<string, ErrorReason> Rows = new(StringComparer.Ordinal);

#pragma warning disable CS1591 // The remedy of each row documents it.
    // Transactions
    public static readonly ErrorReason Malformed =
        Row(StatusCode.InvalidArgument, "build the transaction with a client library, or compare with encoding.md");
    public static readonly ErrorReason TooLarge = Row(StatusCode.InvalidArgument, "sign a smaller body", "limit unit");
    public static readonly ErrorReason WrongChain = Row(StatusCode.InvalidArgument, "sign again for chainId", "chainId");
    public static readonly ErrorReason UnknownAction =
        Row(StatusCode.Unimplemented, "this node's rules do not know the action: use another node or an older client");
    public static readonly ErrorReason BadSignature = Row(StatusCode.InvalidArgument, "sign again; keys of small order never verify");
    public static readonly ErrorReason FeeNotZero = Row(StatusCode.InvalidArgument, "set the fee to 0");
    public static readonly ErrorReason FeeTooLow =
        Row(StatusCode.FailedPrecondition, "sign again with a fee of at least limit", "limit unit");
    public static readonly ErrorReason BalanceTooLow = Row(
        StatusCode.FailedPrecondition,
        "the balance, limit, must cover fees, amounts and deposits of all the sender's pending transactions",
        "limit unit");
    public static readonly ErrorReason TokensMissing =
        Row(StatusCode.FailedPrecondition, "the validators first approve an allocation: vivim gov allocate");
    public static readonly ErrorReason ParameterInvalid =
        Row(StatusCode.InvalidArgument, "GetGovernance lists the parameters that can change, and their bounds");
    public static readonly ErrorReason ExpiryTooFar =
        Row(StatusCode.InvalidArgument, "sign again with an expiry of at most limit after the next height, or the next slot", "height limit unit");
    public static readonly ErrorReason Expired = Row(StatusCode.FailedPrecondition, "sign again with a later expiry", "height");
    public static readonly ErrorReason SenderUnknown =
        Row(StatusCode.FailedPrecondition, "register, wait for the receipt, then send as the did:vivim");
    public static readonly ErrorReason SignerNotAuthorized =
        Row(StatusCode.PermissionDenied, "sign with the sender's signing key, or with a device that may do this");
    public static readonly ErrorReason PreviousUnknown =
        Row(StatusCode.FailedPrecondition, "read the key operations again, and follow one that is in force");
    public static readonly ErrorReason KeyTooWeak =
        Row(StatusCode.PermissionDenied, "undo with a stronger rotation key, such as the recovery code");
    public static readonly ErrorReason UndoTooLate =
        Row(StatusCode.FailedPrecondition, "only the present rotation keys can change the identity now");
    public static readonly ErrorReason TooManyKeyOperations =
        Row(StatusCode.FailedPrecondition, "undo a thief's operations, or wait until the oldest of the last 16 is 72 hours old");
    public static readonly ErrorReason KeyInUse = Row(StatusCode.AlreadyExists, "make a new key");
    public static readonly ErrorReason AccountDeleted =
        Row(StatusCode.PermissionDenied, "within 72 hours of the deletion, the recovery code undoes it");
    public static readonly ErrorReason NotAnAuthority =
        Row(StatusCode.PermissionDenied, "only the did:key of a current validator may send this action");
    public static readonly ErrorReason NonceStale = Row(
        StatusCode.FailedPrecondition,
        "if you never sent these bytes before, sign again with nextFreeNonce",
        "nextNonce nextFreeNonce");
    public static readonly ErrorReason NonceConflict = Row(
        StatusCode.AlreadyExists,
        "another transaction with this nonce is waiting: sign again with nextFreeNonce",
        "nextNonce nextFreeNonce");
    public static readonly ErrorReason NonceTooFar = Temporary(
        StatusCode.ResourceExhausted,
        "the nonce must be below nextNonce + limit: wait for commits",
        "nextNonce nextFreeNonce limit unit");
    public static readonly ErrorReason QuotaExceeded =
        Temporary(StatusCode.ResourceExhausted, "wait for retryHeight; GetAccount shows what is left", "retryHeight limit unit");
    public static readonly ErrorReason RegistrationsExceeded =
        Temporary(StatusCode.ResourceExhausted, "wait for retryHeight", "retryHeight limit unit");
    public static readonly ErrorReason RegistrationsLimited = Temporary(
        StatusCode.ResourceExhausted,
        "your network address has had its share of the window: wait for retryHeight",
        "retryHeight");
    public static readonly ErrorReason RegistrationUnpaid =
        Row(StatusCode.FailedPrecondition, "get an invitation, or do the work that GetStatus asks for now");
    public static readonly ErrorReason NonceGap = Row(
        StatusCode.FailedPrecondition,
        "an earlier nonce is missing, and only few transactions wait for one: send nextFreeNonce first, then the same bytes again",
        "nextNonce nextFreeNonce");
    public static readonly ErrorReason PoolFull = Temporary(
        StatusCode.ResourceExhausted,
        "send again after the next block; where the message says that signatures are being verified, a moment later");
    public static readonly ErrorReason DroppedByOperator = Row(StatusCode.Aborted, "use another node, or ask the operator");
    public static readonly ErrorReason OutcomeUnknown =
        Temporary(StatusCode.Unavailable, "send the same bytes again: submitting is idempotent");

    // Reads
    public static readonly ErrorReason InvalidArgument = Row(StatusCode.InvalidArgument, "the message says which value is wrong");
    public static readonly ErrorReason NotReady = Temporary(StatusCode.Unavailable, "the node is starting or stopping: try again shortly");
    public static readonly ErrorReason PoolSilent =
        Temporary(StatusCode.Unavailable, "a partition of the pool did not answer in time: try again shortly");
    public static readonly ErrorReason NotYetCertified =
        Temporary(StatusCode.Unavailable, "a proof at height H needs block H+1, or a later one if mined: try again shortly");
    public static readonly ErrorReason NotMined =
        Row(StatusCode.FailedPrecondition, "validators make this chain's blocks, and each is final at once");
    public static readonly ErrorReason NoConflict =
        Row(StatusCode.FailedPrecondition, "this node has no finality conflict that is open to this choice");
    public static readonly ErrorReason NodeBehind =
        Temporary(StatusCode.Unavailable, "the node has not reached min_height: try again shortly, or ask another node", "height");
    public static readonly ErrorReason DidUnknown =
        Row(StatusCode.NotFound, "ResolveDid needs a registered DID; other reads answer an unknown DID with found = false");
    public static readonly ErrorReason HeightInFuture = Temporary(StatusCode.NotFound, "there is no such block yet", "height");
    public static readonly ErrorReason BlockPruned = Row(StatusCode.OutOfRange, "ask a node that keeps all blocks", "oldestHeight");
    public static readonly ErrorReason CursorInFuture = Row(
        StatusCode.OutOfRange, "this node is behind, or the cursor is from another chain: compare genesis_hash and height", "height");
    public static readonly ErrorReason DataDamaged = Row(
        StatusCode.DataLoss,
        "a file of the node is damaged, and the answer would have been wrong: ask another node, and tell its operator");
    public static readonly ErrorReason CursorTooOld = Row(
        StatusCode.OutOfRange,
        "events before oldestHeight are not kept here: start there with a gap, or ask another node",
        "oldestHeight");

    // Content
    public static readonly ErrorReason StorageQuotaExceeded =
        Row(StatusCode.ResourceExhausted, "remove pins, abort uploads, or end downloads: ListPins shows what is used", "limit unit");
    public static readonly ErrorReason UploadsLimited =
        Row(StatusCode.ResourceExhausted, "too many uploads are open: complete or abort one; see: vivim content uploads");
    public static readonly ErrorReason SessionUnknown =
        Row(StatusCode.NotFound, "the session has ended, is at another node, or belongs to somebody else: create a new one");
    public static readonly ErrorReason ChecksumMismatch = Row(StatusCode.DataLoss, "the bytes changed on the way: send the part again");
    public static readonly ErrorReason PartConflict =
        Row(StatusCode.AlreadyExists, "the session has other bytes at this offset: ask for its offset, or abort it");
    public static readonly ErrorReason UploadIncomplete =
        Row(StatusCode.FailedPrecondition, "send the parts that GetUploadSession shows as missing");
    public static readonly ErrorReason ContentUnknown =
        Row(StatusCode.NotFound, "no node that answers holds the file: check the CID, or upload the file");
    public static readonly ErrorReason TakenDown =
        Row(StatusCode.FailedPrecondition, "see why your account is taken down, and how to appeal, with: vivim takedown mine");
    public static readonly ErrorReason FileTakenDown = Row(StatusCode.FailedPrecondition, "leave the file out, or ask the operator");
    public static readonly ErrorReason TakedownUnknown = Row(StatusCode.NotFound, "see the targets with: vivim takedown list");
    public static readonly ErrorReason TakedownConflict = Row(StatusCode.FailedPrecondition, "the message names the obstacle");
    public static readonly ErrorReason ReportUnknown = Row(StatusCode.NotFound, "see the ids with: vivim moderation queue");
    public static readonly ErrorReason ReportsLimited =
        Row(StatusCode.ResourceExhausted, "wait for the moderators, or write to the operator's contact");
    public static readonly ErrorReason ContentUnavailable =
        Temporary(StatusCode.Unavailable, "no node sent the right bytes: try again later, and tell the operator");

    // Feeds
    public static readonly ErrorReason FeedBehind =
        Temporary(StatusCode.Unavailable, "this node's feeds are catching up or being rebuilt: try again shortly, or use another node");
    public static readonly ErrorReason FeedTooCostly =
        Row(StatusCode.ResourceExhausted, "the query has to skip too much: search for rarer words, or ask for a smaller page");
    public static readonly ErrorReason PostNotFound = Row(StatusCode.NotFound, "check the post's id, or ask why it is missing");
    public static readonly ErrorReason PostIsRepost = Row(StatusCode.FailedPrecondition, "name the original, which is post", "post");
    public static readonly ErrorReason LinkUnreadable = Row(StatusCode.FailedPrecondition, "post the link without a card");
    public static readonly ErrorReason PersonNotFound = Row(
        StatusCode.NotFound, "check the DID, or search for the person by name");
    public static readonly ErrorReason PreferencesLimited = Row(StatusCode.ResourceExhausted, "remove a preference", "limit unit");
    public static readonly ErrorReason AlreadyRequested =
        Row(StatusCode.AlreadyExists, "you are friends, or one of you has asked already; see: vivim friend show");
    public static readonly ErrorReason FriendRequestsLimited =
        Row(StatusCode.ResourceExhausted, "wait until your earlier friend requests have expired", "limit unit");

    // Any call
    public static readonly ErrorReason RequestMalformed =
        Row(StatusCode.InvalidArgument, "the request is no JSON, or no message of the method: compare it with the .proto files");
    public static readonly ErrorReason MessageTooLarge =
        Row(StatusCode.ResourceExhausted, "send less in one request; api.md lists the sizes", "limit unit");
    public static readonly ErrorReason MethodUnknown = Row(
        StatusCode.Unimplemented,
        "the node lacks this gRPC method, or its compression: compare with the .proto files, and send uncompressed");
    public static readonly ErrorReason RouteUnknown =
        Row(StatusCode.NotFound, "there is no such path with this HTTP method: openapi.json has all");
    public static readonly ErrorReason HostRefused =
        Row(StatusCode.PermissionDenied, "call the node by its address, or have its operator add the name to the setting names");
    public static readonly ErrorReason OriginRefused =
        Row(StatusCode.PermissionDenied, "add the page's origin to vivim.http.allowed-origins; a proxy must pass the Host header on unchanged");
    public static readonly ErrorReason NotAnswered =
        Temporary(StatusCode.Unavailable, "a part of the node did not answer in time: try again shortly");
    public static readonly ErrorReason DatabaseUnavailable =
        Temporary(StatusCode.Unavailable, "the node cannot use its database: try again shortly, or ask another node");
    public static readonly ErrorReason DiskFull =
        Row(StatusCode.ResourceExhausted, "ask another node; the operator of this one must make room");
    public static readonly ErrorReason OutOfMemory =
        Temporary(StatusCode.ResourceExhausted, "ask for less, try again shortly, or ask another node");
    public static readonly ErrorReason CallCancelled = Row(StatusCode.Cancelled, "the caller has ended the call");
    public static readonly ErrorReason DeadlineExceeded =
        Row(StatusCode.DeadlineExceeded, "the deadline that the caller set has passed: set a later one");
    public static readonly ErrorReason Internal =
        Row(StatusCode.Internal, "the node has failed at the call; its log says why under the id of the call: tell the operator");

    // Limits
    public static readonly ErrorReason ConnectionsLimited = Temporary(
        StatusCode.ResourceExhausted,
        "the address, or all together, have as many busy connections as they may: share one, or try again");
    public static readonly ErrorReason CallsLimited = Temporary(
        StatusCode.ResourceExhausted,
        "the address, or all together, have as many calls and streams under way as they may: end some, or try again");
    public static readonly ErrorReason StreamsLimited = Row(
        StatusCode.ResourceExhausted,
        "the connection has as many streams as it may: end one, or open another connection",
        "limit unit");
    public static readonly ErrorReason RateLimited =
        Temporary(StatusCode.ResourceExhausted, "call less often: the header vivim-calls-left of each answer tells what is left");
    public static readonly ErrorReason AnswersLimited = Temporary(
        StatusCode.ResourceExhausted,
        "calls under way, unfinished requests and answers that nobody has read occupy what the address may hold: "
        + "end or read them, or try again");

    // Administration
    public static readonly ErrorReason TokenMissing = Row(StatusCode.Unauthenticated, "send authorization: Bearer TOKEN");
    public static readonly ErrorReason TokenMalformed =
        Row(StatusCode.Unauthenticated, "make the token with a client library, or compare with tokens.md");
    public static readonly ErrorReason TokenWrongNode = Row(
        StatusCode.Unauthenticated,
        "sign one for the name by which the node is called; if that name is the node's, add it to its setting names");
    public static readonly ErrorReason TokenWrongChain = Row(StatusCode.Unauthenticated, "sign again for chainId", "chainId");
    public static readonly ErrorReason TokenBadSignature = Row(StatusCode.Unauthenticated, "sign with the key that the token names");
    public static readonly ErrorReason TokenNotYetValid = Row(StatusCode.Unauthenticated, "the clocks differ by more than 30 s: set them");
    public static readonly ErrorReason TokenExpired = Row(StatusCode.Unauthenticated, "sign another");
    public static readonly ErrorReason NotAnOperator =
        Row(StatusCode.PermissionDenied, "use the node's keys/operator.key, or a key that its setting operators names");
    public static readonly ErrorReason AdmissionUnknown = Row(StatusCode.NotFound, "see the codes with: vivim operator list");
    public static readonly ErrorReason AdmissionsLimited = Row(StatusCode.ResourceExhausted, "revoke an admission first");
    public static readonly ErrorReason NotAPerson =
        Row(StatusCode.PermissionDenied, "sign the token with an identity's signing key, or a device that may use tokens");
    public static readonly ErrorReason NotAResident =
        Row(StatusCode.PermissionDenied, "ask the operator for an invitation, or use another operator");
    public static readonly ErrorReason InvitationInvalid =
        Row(StatusCode.FailedPrecondition, "copy the whole link, or ask the operator for a new one");
    public static readonly ErrorReason ResidentsLimited =
        Row(StatusCode.ResourceExhausted, "use another operator; this one must raise its limit, or revoke an invitation");
    public static readonly ErrorReason PushServiceRefused =
        Row(StatusCode.FailedPrecondition, "use another browser, or ask the operator to list its push service");
    public static readonly ErrorReason MemberUnknown = Row(StatusCode.NotFound, "take a name that Show lists; the message has them");
    public static readonly ErrorReason ActorUnknown = Row(StatusCode.NotFound, "take a path that the hierarchy without a start lists");
    public static readonly ErrorReason RegionUnknown = Row(StatusCode.NotFound, "the message lists the types there are");
    public static readonly ErrorReason MemberIsUp =
        Row(StatusCode.FailedPrecondition, "let it leave; set force to declare a living member dead");
    public static readonly ErrorReason WorkerUnknown = Row(StatusCode.NotFound, "take a worker that List has; the message has them");
    public static readonly ErrorReason WorkerAway =
        Temporary(StatusCode.Unavailable, "it does not answer, or its node is not there: try again shortly");
    public static readonly ErrorReason WorkersNotScalable =
        Row(StatusCode.FailedPrecondition, "the number of its workers is fixed; the message has the types whose number is not");
    public static readonly ErrorReason WorkerBusy =
        Temporary(StatusCode.ResourceExhausted, "too many messages wait for it, or too many requests of the node: ask again later");
    public static readonly ErrorReason TaskIdTaken =
        Row(StatusCode.AlreadyExists, "the worker has another task of this id: choose another id");
    public static readonly ErrorReason TaskUnknown =
        Row(StatusCode.NotFound, "it never was, or is over and no longer kept: ListTasks has the others");
    public static readonly ErrorReason TaskNotInDoubt =
        Row(StatusCode.FailedPrecondition, "there is nothing to decide: its phase is in the message");
    public static readonly ErrorReason TransportOff =
        Row(StatusCode.FailedPrecondition, "the node has no transport: set peers.listen or peers.connect, and restart it");
    public static readonly ErrorReason PeerUnreachable =
        Row(StatusCode.FailedPrecondition, "the message names each address with its cause; ShowPeer has a long one in full");

    // AI
    public static readonly ErrorReason ApiKeyInvalid =
        Row(StatusCode.Unauthenticated, "send authorization: Bearer with a virtual key of this cluster");
    public static readonly ErrorReason ApiKeyRevoked =
        Row(StatusCode.Unauthenticated, "the key is revoked or has expired: ask the operator for another");
    public static readonly ErrorReason ApiKeyLocked =
        Row(StatusCode.FailedPrecondition, "the operator must look at the key and unlock it: the message says why");
    public static readonly ErrorReason ApiKeyForbids =
        Row(StatusCode.PermissionDenied, "ask only for the providers, models and tools that the key permits");
    public static readonly ErrorReason ApiKeyUnknown = Row(StatusCode.NotFound, "take a name that ListApiKeys has");
    public static readonly ErrorReason ApiKeyExists = Row(StatusCode.AlreadyExists, "choose another name: a revoked key keeps its name");
    public static readonly ErrorReason ApiKeyRateLimited =
        Temporary(StatusCode.ResourceExhausted, "the key has used its requests or tokens of this minute: wait");
    public static readonly ErrorReason BudgetExceeded =
        Row(StatusCode.ResourceExhausted, "the worst case of the call does not fit: ask for less output, or wait until the budget renews");
    public static readonly ErrorReason MasterKeyUnusable =
        Row(StatusCode.FailedPrecondition, "the operator must give the node the master key that sealed the provider's or agent's key");
    public static readonly ErrorReason ModelUnknown =
        Row(StatusCode.NotFound, "take a model that /v1/models lists, or write PROVIDER/MODEL");
    public static readonly ErrorReason ModelUnpriced =
        Row(StatusCode.FailedPrecondition, "add the model to the price table, or use a key that allows unpriced models");
    public static readonly ErrorReason PromptTooLong =
        Row(StatusCode.InvalidArgument, "shorten the question, or raise the budget of input tokens");
    public static readonly ErrorReason ProviderAddressForbidden =
        Row(StatusCode.FailedPrecondition, "add the key or the tool server with --allow-private-address if the address is meant");
    public static readonly ErrorReason ProviderRateLimited =
        Temporary(StatusCode.ResourceExhausted, "the provider has answered 429: wait, or add another provider key");
    public static readonly ErrorReason ProviderUnavailable =
        Temporary(StatusCode.Unavailable, "the provider is down or overloaded, and has charged nothing: try again");
    public static readonly ErrorReason ProviderBrokeOff =
        Temporary(StatusCode.Unavailable, "the provider's answer was cut, late or malformed, and the call is in doubt: try again");
    public static readonly ErrorReason ProviderRefusedKey =
        Row(StatusCode.FailedPrecondition, "the provider does not accept the provider key: the operator must rotate it");
    public static readonly ErrorReason ProviderRefusedRequest =
        Row(StatusCode.InvalidArgument, "change the request: the message has the provider's words");
    public static readonly ErrorReason ProviderOutOfCredit =
        Row(StatusCode.ResourceExhausted, "the provider's account has no credit left: the operator must add some");
    public static readonly ErrorReason ContextLengthExceeded =
        Row(StatusCode.InvalidArgument, "the prompt does not fit the model's context: shorten it, or take another model");
    public static readonly ErrorReason ModelFailed =
        Row(StatusCode.Aborted, "the model has given no usable answer, and its usage is charged: the message says why");
    public static readonly ErrorReason ToolForbidden = Row(StatusCode.PermissionDenied, "call only a tool that exists and was granted");
    public static readonly ErrorReason ToolFailed =
        Row(StatusCode.Aborted, "the tool has failed, was killed or gave a wrong result: the message says which");
    public static readonly ErrorReason AiRecordUnknown =
        Row(StatusCode.NotFound, "name an open call, a batch, a note or a tool server that exists");
    public static readonly ErrorReason AiLimited =
        Row(
            StatusCode.ResourceExhausted,
            "there are as many keys, open calls, notes or stored items as there may be: end or delete some");

    // Agents
    public static readonly ErrorReason AgentUnknown =
        Row(StatusCode.NotFound, "name an agent that the node's settings or an operator has defined");
    public static readonly ErrorReason AgentsStopped =
        Row(StatusCode.FailedPrecondition, "the emergency stop holds until an operator resumes the agents");
    public static readonly ErrorReason NoCapableAgent =
        Row(StatusCode.FailedPrecondition, "start an agent that has the capability");
    public static readonly ErrorReason DecisionUnknown = Row(StatusCode.NotFound, "take the id of a decision in the log");
    public static readonly ErrorReason IncidentUnknown = Row(StatusCode.NotFound, "take the id of one of the last 1,000 incidents");
    public static readonly ErrorReason DecisionConflict =
        Row(StatusCode.FailedPrecondition, "read the decision again: its state or its digest does not permit this");

    // Grants
    public static readonly ErrorReason GrantInvalid =
        Row(StatusCode.Unauthenticated, "send the token that `vivim mcp grant` has printed for this cluster");
    public static readonly ErrorReason GrantExpired = Row(StatusCode.Unauthenticated, "make a new grant: vivim mcp grant");
    public static readonly ErrorReason GrantRevoked =
        Row(StatusCode.Unauthenticated, "the grant is revoked, or its key is no device of its owner: make a new grant");
    public static readonly ErrorReason GrantUnknown = Row(StatusCode.NotFound, "name a grant of yours: vivim mcp list");
    public static readonly ErrorReason GrantExists = Row(
        StatusCode.AlreadyExists, "choose another name, or revoke that grant");
    public static readonly ErrorReason GrantLimited =
        Row(StatusCode.ResourceExhausted, "the message names the limit of grants, acts or open decisions, and what to do");
    public static readonly ErrorReason ResourceUnknown = Row(
        StatusCode.NotFound, "take an address of the MCP server's lists");

    // Messages
    public static readonly ErrorReason CircleUnknown =
        Row(StatusCode.NotFound, "name a public circle, or one that you are in or invited to: vivim circle list");
    public static readonly ErrorReason CircleExists = Row(
        StatusCode.AlreadyExists, "read the circle's log, and write to it");
    public static readonly ErrorReason CircleForbidden =
        Row(StatusCode.PermissionDenied, "the message names the rule of the circle that forbids this");
    public static readonly ErrorReason CircleFull = Row(StatusCode.ResourceExhausted, "remove a member or an invitation");
    public static readonly ErrorReason CircleConflict =
        Row(StatusCode.Aborted, "another entry came first: read the circle's log, and build the entry again");
    public static readonly ErrorReason EntryReplayed =
        Row(StatusCode.FailedPrecondition, "the installation has used this counter: begin a new installation");
    public static readonly ErrorReason MessageQuotaExceeded =
        Row(StatusCode.ResourceExhausted, "the message names the quota: wait until it renews, or ask the operator");
    public static readonly ErrorReason HomeUnreachable =
        Temporary(StatusCode.Unavailable, "the circle's operator does not answer: send the same entry again later");

    // Chat
    public static readonly ErrorReason ChatThreadUnknown =
        Row(StatusCode.NotFound, "name a thread of yours: vivim chat list");
    public static readonly ErrorReason ChatForbidden =
        Row(StatusCode.PermissionDenied, "the operator has turned this off; the message names the setting");
    public static readonly ErrorReason ChatLimited =
        Row(StatusCode.ResourceExhausted, "the message names the limit of threads or calls, and what to do");
    public static readonly ErrorReason ChatBusy =
        Row(StatusCode.FailedPrecondition, "wait for the running answer, or stop it");
    public static readonly ErrorReason ToolCallClosed =
        Row(StatusCode.FailedPrecondition, "the call has been answered, or has timed out: read the thread again");
    public static readonly ErrorReason ProviderNeeded =
        Row(StatusCode.FailedPrecondition, "the embedded model cannot do this: ask the operator for an AI budget");

    // Governance
    public static readonly ErrorReason ProposalNotFound =
        Row(StatusCode.NotFound, "proposals are numbered from 1: vivim gov list");
    public static readonly ErrorReason OnlyByProposal =
        Row(StatusCode.PermissionDenied, "nobody can do this alone: submit a proposal, as with vivim gov propose");
    public static readonly ErrorReason EvidenceInvalid =
        Row(StatusCode.InvalidArgument, "send two different votes of one validator for one step, while they can be punished");
    public static readonly ErrorReason NoValidatorHere =
        Row(StatusCode.FailedPrecondition, "send the evidence to a node whose operator runs a validator");
    public static readonly ErrorReason DomainNotVerified =
        Row(StatusCode.NotFound, "its owner sets a TXT record and claims it: vivim domain claim");

    // Sync
    public static readonly ErrorReason OperationInvalid =
        Row(StatusCode.InvalidArgument, "the message names the operation and its fault; nothing of the batch is stored");
    public static readonly ErrorReason OperationInFuture =
        Row(StatusCode.FailedPrecondition, "correct the wrong clock, or wait; nothing of the batch is stored");
    public static readonly ErrorReason SyncQuotaExceeded =
        Row(StatusCode.ResourceExhausted, "ask the operator for more; the changes stay on the device", "limit unit");
    public static readonly ErrorReason SyncUnsupported =
        Row(StatusCode.Unimplemented, "upgrade the device, or send one of the five messages with version 1");
    public static readonly ErrorReason SyncExpired =
        Row(StatusCode.Aborted, "the peer has replaced its set of follows: begin again with head");
    public static readonly ErrorReason SyncUnfinished =
        Row(StatusCode.Aborted, "the peer does not come to an end; what has arrived is kept: try again, or use another node");
#pragma warning restore CS1591

    /// <summary>All reasons, by name.</summary>
    public static IReadOnlyDictionary<string, ErrorReason> All => Rows;

    /// <summary>The keys of the <see cref="ErrorMetadata"/> that a call's refusal has for this reason.</summary>
    public IReadOnlyList<string> MetadataKeys { get; private init; } = [];

    /// <summary>Whether the same request can succeed later, without anybody's help. Such a refusal says how long to wait.</summary>
    public bool IsTemporary { get; private init; }

    /// <summary>Creates the exception that refuses a call for this reason.</summary>
    /// <param name="message">A message for the caller, or null to use the remedy.</param>
    /// <param name="metadata">The values of <see cref="MetadataKeys"/>.</param>
    /// <param name="retryAfter">How long the caller should wait. A temporary reason says one second unless this is given.</param>
    public CallRefusedException Because(string? message = null, ErrorMetadata? metadata = null, TimeSpan? retryAfter = null) =>
        new(this, message ?? Remedy, metadata ?? ErrorMetadata.None, IsTemporary ? retryAfter ?? TimeSpan.FromSeconds(1) : null);

    private static ErrorReason Temporary(StatusCode code, string remedy, string keys = "", [CallerMemberName] string field = "") =>
        Row(code, remedy, keys, isTemporary: true, field);

    private static ErrorReason Row(
        StatusCode code, string remedy, string keys = "", bool isTemporary = false, [CallerMemberName] string field = "")
    {
        var name = UpperSnakeCase.Of(field);
        return Rows[name] = new ErrorReason(name, code, remedy)
        {
            MetadataKeys = keys.Split(' ', StringSplitOptions.RemoveEmptyEntries),
            IsTemporary = isTemporary,
        };
    }
}
