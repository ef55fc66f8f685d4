using Vivim.Agents.Assistants.V1;

namespace Vivim.Agents.Assistants.Tables;

/// <summary>A person's budget and its use.</summary>
/// <param name="Version">Grows with each write of any of the person's rows. It is 0 before the first.</param>
internal sealed record AccountRow(long Version, AccountRecord Record);

/// <summary>A message that no longer changes.</summary>
internal sealed record MessageRow(string Thread, MessageRecord Record);

/// <summary>The changes of one person that become durable together. The deletions come first.</summary>
internal sealed record ChatCommit(
    string Owner,
    AccountRow Account,
    IReadOnlyList<string> Deleted,
    IReadOnlyList<ThreadRecord> Threads,
    IReadOnlyList<MessageRow> Messages);
