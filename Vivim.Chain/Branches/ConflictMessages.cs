using Akka.Actor;

namespace Vivim.Chain.Branches;

/// <summary>
/// An operator's choice in a conflict. The reply is <see cref="ConflictResolved"/>, once the choice is durable.
/// </summary>
/// <param name="Choose">Returns the new choices, or null if the choice does not fit the node's conflict.</param>
/// <param name="By">The operator, for the log.</param>
internal sealed record ResolveConflict(Func<BranchChoices, BranchChoices?> Choose, string By)
    : INoSerializationVerificationNeeded;

/// <param name="Choices">Null if nothing has changed.</param>
internal sealed record ConflictResolved(BranchChoices? Choices) : INoSerializationVerificationNeeded;
