using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>
/// Gives browsers expiring rights to watch a cluster, using an operator's key. Safe for concurrent use. Does not own the key.
/// </summary>
public sealed class AdmissionOperator
{
    private readonly TokenCalls calls;
    private readonly V1.Admissions.AdmissionsClient admissions;

    internal AdmissionOperator(TokenCalls calls, V1.Admissions.AdmissionsClient admissions)
    {
        this.calls = calls;
        this.admissions = admissions;
    }

    /// <summary>Admits a key, or replaces its admission.</summary>
    /// <param name="code">The code that the page /operate shows.</param>
    /// <param name="lifetime">From 1 s to 90 days.</param>
    /// <param name="name">Whose browser it is.</param>
    public Task<V1.Admission> AdmitAsync(
        string code,
        IEnumerable<V1.OperatorRight> rights,
        TimeSpan lifetime,
        string name = "",
        CancellationToken cancellationToken = default)
    {
        var request = new V1.AdmitRequest
        {
            Code = code,
            Rights = { rights },
            LifetimeMs = (long)lifetime.TotalMilliseconds,
            Name = name,
        };
        return calls.CallAsync(o => admissions.AdmitAsync(request, o), cancellationToken);
    }

    /// <summary>Lists the admissions in force, the next to expire first.</summary>
    public async Task<IReadOnlyList<V1.Admission>> ListAsync(CancellationToken cancellationToken = default) =>
        (await calls.CallAsync(o => admissions.ListAdmissionsAsync(new(), o), cancellationToken)
            .ConfigureAwait(false)).Admissions;

    /// <summary>Ends an admission.</summary>
    /// <exception cref="VivimException">ADMISSION_UNKNOWN.</exception>
    public Task RevokeAsync(string code, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => admissions.RevokeAdmissionAsync(new() { Code = code }, o), cancellationToken);
}
