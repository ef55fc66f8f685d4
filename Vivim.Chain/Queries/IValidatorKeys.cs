using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Chain.Queries;

/// <summary>Lets a part send transactions and reports in the name of this operator's validators. It cannot sign their votes.</summary>
public interface IValidatorKeys
{
    /// <summary>This operator's validators, whether or not they are in the set.</summary>
    IReadOnlyList<PublicKey> All { get; }

    /// <summary>Signs a complete body with one of <see cref="All"/>.</summary>
    TransactionEnvelope Sign(PublicKey validator, V1.TransactionBody body);

    /// <summary>Signs a report under <see cref="SigningDomain.Sightings"/>, which no rule of the chain accepts.</summary>
    Signature SignSightings(PublicKey validator, string chainId, ReadOnlySpan<byte> report);

    /// <summary>Returns the path of a key's file, for a command that an operator types.</summary>
    string GetFile(PublicKey validator);
}
