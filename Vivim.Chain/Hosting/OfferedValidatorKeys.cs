using Vivim.Chain.Queries;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Storage.Networks;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Chain.Hosting;

/// <summary>The validators' keys of the network folder, by their numbers. Does not own them.</summary>
internal sealed class OfferedValidatorKeys(IReadOnlyDictionary<int, SigningKey> keys, OperatorFolder folder) : IValidatorKeys
{
    public IReadOnlyList<PublicKey> All { get; } = [.. keys.Values.Select(key => key.PublicKey)];

    public TransactionEnvelope Sign(PublicKey validator, V1.TransactionBody body) =>
        TransactionEnvelope.Sign(body, keys[GetNumber(validator)]);

    public Signature SignSightings(PublicKey validator, string chainId, ReadOnlySpan<byte> report) =>
        keys[GetNumber(validator)].Sign(SigningDomain.Sightings.Frame(chainId, report));

    public string GetFile(PublicKey validator) => folder.ValidatorKey(GetNumber(validator));

    private int GetNumber(PublicKey validator) => keys.Single(key => key.Value.PublicKey == validator).Key;
}
