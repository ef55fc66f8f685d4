namespace Vivim.Chain.Queries;

/// <summary>The backups of a node that makes some.</summary>
public interface IBackups
{
    /// <summary>The absolute path of the directory with the backups and their log.</summary>
    string Directory { get; }

    /// <summary>The file of the backup code, until the operator has taken it away. Then null.</summary>
    string? UncollectedCode { get; }

    /// <summary>
    /// Waits until the backup log has all rows that are committed now, and the pool's transactions.
    /// It does not wait for a log that is failing, and never throws: an act that protects somebody must not depend on
    /// the backups' disk.
    /// </summary>
    Task AwaitTables();

    /// <summary>As <see cref="AwaitTables"/>, for the blocks up to a height.</summary>
    Task AwaitBlock(ulong height);
}
