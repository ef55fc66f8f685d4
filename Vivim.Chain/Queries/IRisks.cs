namespace Vivim.Chain.Queries;

/// <summary>What a lost disk or operator would cost. It would guide an attacker, so it is only for operators.</summary>
public interface IRisks
{
    /// <summary>Lists the risks, one sentence each.</summary>
    IEnumerable<string> List();
}
