using System.Buffers.Binary;
using System.IO.Hashing;
using System.Numerics;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>
/// The idempotent id that IDMPAUTO derives from an entry's fields and values, whatever their order. It is the one that Redis derives, so a retry is also
/// recognized after the stream has moved between the two servers.
/// </summary>
internal static class AutoIdempotentId
{
    /// <summary>The size of a derived idempotent id in bytes.</summary>
    public const int Size = 16;

    [ThreadStatic]
    private static XxHash128? _hash;

    /// <summary>Derives the idempotent id from a stream entry's fields and values, and writes it to <paramref name="id"/> (<see cref="Size"/> bytes).</summary>
    public static void Write(in StreamFieldArguments fields, Span<byte> id)
    {
        XxHash128 hash = _hash ??= new XxHash128();
        Span<byte> length = stackalloc byte[sizeof(long)];
        (ulong Low, ulong High) sum = default;
        UInt128 xor = 0;
        for (int i = 0; i < fields.Count; i++)
        {
            BinaryPrimitives.WriteInt64LittleEndian(length, fields.Field(i).Length);
            hash.Reset();
            hash.Append(fields.Field(i));
            hash.Append(length);
            hash.Append(fields.Value(i));
            UInt128 pair = hash.GetCurrentHashAsUInt128();
            sum = (sum.Low + (ulong)pair, sum.High + (ulong)(pair >> 64));
            xor ^= pair;
        }

        BinaryPrimitives.WriteUInt64LittleEndian(id, sum.Low ^ BitOperations.RotateLeft((ulong)(xor >> 64), 1));
        BinaryPrimitives.WriteUInt64LittleEndian(id[sizeof(ulong)..], sum.High ^ BitOperations.RotateLeft((ulong)xor, 1));
    }
}
