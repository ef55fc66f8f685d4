using Vivim.Protocol.V1;

namespace Vivim.Agents.Auditing;

/// <summary>Collects the first findings of one check.</summary>
internal sealed class Findings(string check)
{
    private const int MaxFindings = 100;

    private readonly List<string> findings = [];

    public void Add(string finding)
    {
        if (findings.Count < MaxFindings) findings.Add(finding);
    }

    public AuditCheck ToCheck(string summary) => new() { Name = check, Summary = summary, Findings = { findings } };
}
