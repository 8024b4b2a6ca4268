using System.Buffers.Binary;
using System.Reflection;
using System.Runtime.Serialization;
using System.Text;
using Hyperion;

namespace AkkaKv.Actors.Remoting;

/// <summary>
/// Validates a message before the Hyperion serializer reads it. Hyperion's own type filter is not enough: Hyperion allocates as much memory as any length field
/// claims (even for a type name), allows unlimited nesting, and caches every type name that it has refused.
/// </summary>
/// <remarks>
/// A message is accepted only if it is a single value of an allowed type, every field and element has exactly its declared type, and no length field exceeds
/// the remaining bytes. The allowed types are the listed classes and arrays of them; fields may also be strings, ints, longs or bools. Only strings may be
/// null. Type names are compared as bytes, and never resolved to types.
/// </remarks>
internal sealed class HyperionPayloadValidator : ITypeFilter
{
    /// <summary>
    /// The tag byte that Hyperion writes before the first value of each type in a message. It is followed by the length of the type's name and the name.
    /// </summary>
    private const byte NamedType = 255;

    /// <summary>
    /// The tag byte that Hyperion writes before a value whose type has already appeared in the message. It is followed by the type's number; types are numbered
    /// in order of first appearance.
    /// </summary>
    private const byte NumberedType = 254;

    /// <summary>
    /// The first byte of a long string in Hyperion's format; four bytes of length follow. Other strings begin with their length plus one, or with 0 for null.
    /// </summary>
    private const byte LongString = 255;

    private const int DepthMax = 16;

    private readonly Dictionary<Type, AllowedSerializedType> _shapes;

    /// <summary>Creates a guard that allows only the listed types in Hyperion messages.</summary>
    public HyperionPayloadValidator(IEnumerable<Type> listed) => _shapes = listed.Distinct().ToDictionary(type => type, type => new AllowedSerializedType(
        type,
        Encoding.UTF8.GetBytes(NameOf(type)),

        // Sort the fields by name, because that is the order in which the Hyperion serializer writes them.
        [.. type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic).OrderBy(field => field.Name)
            .Select(field => field.FieldType)]));

    /// <summary>Whether a type is allowed in Hyperion messages.</summary>
    public bool Lists(Type type) => _shapes.ContainsKey(type);

    /// <summary>
    /// Tells the Hyperion serializer whether a type name is allowed, in either its short or its assembly-qualified form. Akka's own filter knows only the short
    /// form, so it would refuse every allowed type when Hyperion 0.12.2 writes a message and passes the qualified form.
    /// </summary>
    bool ITypeFilter.IsAllowed(string typeName) => _shapes.Keys.Any(type => typeName == type.AssemblyQualifiedName || typeName == NameOf(type));

    /// <summary>Checks that Hyperion can safely read these bytes.</summary>
    /// <exception cref="SerializationException">The message has a type that is not allowed, or is malformed.</exception>
    public void Check(ReadOnlySpan<byte> message)
    {
        SkipObject(ref message, declared: null, seen: [], depth: 0);
        if (!message.IsEmpty)
        {
            throw Refusal("bytes follow its end");
        }
    }

    private static string NameOf(Type type) => $"{type.FullName}, {type.Assembly.GetName().Name}";

    private static SerializationException Refusal(string reason) => new($"A message for Hyperion is refused: {reason}");

    private static ReadOnlySpan<byte> Take(ref ReadOnlySpan<byte> rest, int count)
    {
        if ((uint)count > (uint)rest.Length)
        {
            throw Refusal("it is shorter than it says");
        }

        var taken = rest[..count];
        rest = rest[count..];
        return taken;
    }

    private static int TakeLength(ref ReadOnlySpan<byte> rest) =>
        BinaryPrimitives.ReadInt32LittleEndian(Take(ref rest, sizeof(int))) is >= 0 and var length ? length : throw Refusal("a length is negative");

    private void SkipObject(ref ReadOnlySpan<byte> rest, Type? declared, List<AllowedSerializedType> seen, int depth)
    {
        if (depth > DepthMax)
        {
            throw Refusal("it is nested too deeply");
        }

        var shape = TakeType(ref rest, seen) ?? throw Refusal("it has a type that is not listed");
        if (declared is not null && shape.Type != declared)
        {
            throw Refusal($"it has a {shape.Type} instead of a {declared}");
        }

        if (shape.Type.GetElementType() is { } element)
        {
            for (var left = TakeLength(ref rest); left > 0; left--)
            {
                SkipObject(ref rest, element, seen, depth + 1);
            }

            return;
        }

        foreach (var field in shape.Fields)
        {
            if (field == typeof(bool))
            {
                Take(ref rest, sizeof(bool));
            }
            else if (field == typeof(int))
            {
                Take(ref rest, sizeof(int));
            }
            else if (field == typeof(long))
            {
                Take(ref rest, sizeof(long));
            }
            else if (field == typeof(string))
            {
                SkipString(ref rest);
            }
            else
            {
                SkipObject(ref rest, field, seen, depth + 1);
            }
        }
    }

    private static void SkipString(ref ReadOnlySpan<byte> rest)
    {
        var first = Take(ref rest, 1)[0];
        var length = first == LongString ? TakeLength(ref rest) : Math.Max(first - 1, 0);
        Take(ref rest, length);
    }

    private AllowedSerializedType? TakeType(ref ReadOnlySpan<byte> rest, List<AllowedSerializedType> seen)
    {
        var kind = Take(ref rest, 1)[0];
        if (kind == NumberedType)
        {
            return seen.ElementAtOrDefault(BinaryPrimitives.ReadUInt16LittleEndian(Take(ref rest, sizeof(ushort))));
        }

        if (kind != NamedType)
        {
            return null;
        }

        var length = TakeLength(ref rest);
        var name = Take(ref rest, length);
        foreach (var shape in _shapes.Values)
        {
            if (!name.SequenceEqual(shape.Name))
            {
                continue;
            }

            seen.Add(shape);
            return shape;
        }

        return null;
    }

    private sealed record AllowedSerializedType(Type Type, byte[] Name, Type[] Fields);
}
