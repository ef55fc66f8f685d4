using Vivim.Protocol.Keys;

namespace Vivim.Gateway.Limits;

/// <summary>What the limits need to know of a caller.</summary>
internal interface ICallerLookup
{
    /// <summary>Whether a call carries an operator's valid token, for the places that the limits keep for operators.</summary>
    bool IsOperators(HttpContext http);

    /// <summary>Finds the registered person whose valid token a call carries. Returns null if there is none.</summary>
    Task<Did?> FindPerson(HttpContext http);
}
